// Formats a time since the start of the load: as elapsed time, or as a date if the traffic comes from a file.
import { formatMoment } from "@kvorum/base";
import type { Report } from "./report.ts";

export type Dated = Pick<Report, "rampFiles">;

/** The file's own clock at the start of the load, as if it were UTC; undefined without a file. */
export function calendarStartMsOf({ rampFiles = [] }: Dated): number | undefined {
  return rampFiles[0] && Date.parse(`${rampFiles[0].startsAt.slice(0, 19)}Z`);
}

/** `9.13 s`, `02:33:10`, or `Mon 4 May 18:30:10`. */
export function momentText(atMs: number, report: Dated): string {
  const startMs = calendarStartMsOf(report);
  if (startMs === undefined) {
    return formatMoment(atMs);
  }
  const [weekday = "", day, month, , clock] = new Date(startMs + atMs + 500).toUTCString().split(" ");
  return `${weekday.slice(0, -1)} ${Number(day)} ${month} ${clock}`;
}

// A period of a run in words.
import { formatClock, formatMoment } from "@kvorum/base";
import type { Period } from "./episodes.ts";
import { momentText } from "./moments.ts";
import type { Report } from "./report.ts";

/** From this time on, moments are shown as a clock; and a period this long is shown without seconds. */
const CLOCK_FROM_MS = 600_000;

export function periodText(period: Period, report: Report): string {
  const { from, to } = formatEnds(period, report);
  return `from ${from} ${to === null ? "until the end" : `to ${to}`}`;
}

/** The times of a sampled run are those of its blocks and steps. `to` is null if the period has not ended. */
export function formatEnds({ fromMs, toMs }: Period, report: Report): { from: string; to: string | null } {
  const isLong = (toMs === Infinity ? fromMs : toMs) >= CLOCK_FROM_MS;
  const clock = (atMs: number): string =>
    toMs - fromMs >= CLOCK_FROM_MS ? formatClock(atMs + 30_000).slice(0, -3) : formatClock(atMs);
  const date = (atMs: number): string =>
    toMs - fromMs >= CLOCK_FROM_MS ? momentText(atMs + 30_000, report).slice(0, -3) : momentText(atMs, report);
  const sinceStart = isLong ? clock : formatMoment;
  const format = report.rampFiles === undefined ? sinceStart : date;
  const from = format(fromMs);
  // The end repeats the date only if it is on another day.
  const to = toMs === Infinity ? null : format(toMs).replace(/^[A-Z].* /.exec(from)?.[0] ?? "", "");
  return { from: report.scale === undefined ? from : `about ${from}`, to };
}

export function periodOfAll(periods: readonly Period[]): Period {
  return {
    fromMs: Math.min(...periods.map(({ fromMs }) => fromMs)),
    toMs: Math.max(...periods.map(({ toMs }) => toMs)),
  };
}

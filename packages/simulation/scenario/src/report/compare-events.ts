// Compares rare events side by side. They are never marked significant, since the variance of a single outage is
// unknown. Use an expectation to bound them.
import { formatMs } from "@kvorum/base";
import { resultText } from "./cells.ts";
import type { Report } from "./report.ts";
import { findResult } from "./results.ts";
import { withMargin } from "./uncertainty.ts";

export interface EventComparison {
  readonly what: string;
  /** As text, which tells what did not happen from what was not measured. */
  readonly a: string;
  readonly b: string;
}

const NONE = "none";
const NOT_MEASURED = "not measured";
/** Releases before 0.5 needed the availability probe, and their reports do not say whether it ran. */
const PERHAPS_NOT_MEASURED = "not measured (or none, if it had a probe)";
const NO_FAULT = "no fault";

/** Those that happened in one of the two at least. */
export function compareEvents(a: Report, b: Report): readonly EventComparison[] {
  const regions = [...new Set([...a.series.exposure, ...b.series.exposure].map(({ region }) => region))].sort();
  const join = (what: string, name: string, region = ""): EventComparison => {
    const [inA = NONE, inB = NONE] = [a, b].map((report) => {
      const result = findResult(report, name, { region });
      if (result === undefined) {
        return name === "catchUpMs" && report.faults.length === 0 ? NO_FAULT : NOT_MEASURED;
      }
      return result.low === Infinity ? "still behind at the end" : result.high > 0 ? resultText(result) : NONE;
    });
    return { what, a: inA, b: inB };
  };
  return [
    { what: "outages", a: outagesText(a), b: outagesText(b) },
    join("lost writes", "durability.lost"),
    ...regions.map((region) => join(`catch-up time of ${region}`, "catchUpMs", region)),
    ...regions.map((region) => join(`peak age of data at risk in ${region}`, "rpoExposure.ageMs", region)),
  ].filter((row) => [row.a, row.b].some((it) => ![NONE, NOT_MEASURED, PERHAPS_NOT_MEASURED, NO_FAULT].includes(it)));
}

function outagesText({ outages, backlogs, durability }: Report): string {
  if (outages.length === 0) {
    return durability.acknowledged === 0 ? NOT_MEASURED : backlogs === undefined ? PERHAPS_NOT_MEASURED : NONE;
  }
  return outages
    .map((it) => (it.rtoMs === null ? "until the end" : withMargin(it, "rtoMs", it.rtoMs, formatMs)))
    .join(", ");
}

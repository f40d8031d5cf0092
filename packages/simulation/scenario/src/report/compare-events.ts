// Compares rare events side by side. They are never marked significant, since the variance of a single outage is
// unknown. Use an expectation to bound them.
import { formatMs } from "@kvorum/base";
import { NOT_MEASURED as NONE, resultText } from "./cells.ts";
import type { Report } from "./report.ts";
import { findResult } from "./results.ts";
import { withMargin } from "./uncertainty.ts";

export interface EventComparison {
  readonly what: string;
  /** As text; what did not happen is a dash. */
  readonly a: string;
  readonly b: string;
}

/** Those that happened in one of the two at least. */
export function compareEvents(a: Report, b: Report): readonly EventComparison[] {
  const regions = [...new Set([...a.series.exposure, ...b.series.exposure].map(({ region }) => region))].sort();
  const join = (what: string, name: string, region = ""): EventComparison => {
    const [inA = NONE, inB = NONE] = [a, b].map((report) => {
      const result = findResult(report, name, { region });
      return result?.low === Infinity ? "not under load" : result?.high ? resultText(result) : NONE;
    });
    return { what, a: inA, b: inB };
  };
  return [
    { what: "outages", a: outagesText(a), b: outagesText(b) },
    join("lost writes", "durability.lost"),
    ...regions.map((region) => join(`${region} caught up in`, "catchUpMs", region)),
    ...regions.map((region) => join(`oldest that ${region} lacked`, "rpoExposure.ageMs", region)),
  ].filter((row) => row.a !== NONE || row.b !== NONE);
}

function outagesText({ outages }: Report): string {
  const lengths = outages.map((it) =>
    it.rtoMs === null ? "until the end" : withMargin(it, "rtoMs", it.rtoMs, formatMs),
  );
  return lengths.length === 0 ? NONE : lengths.join(", ");
}

// Compares rare events side by side. They are never marked significant, since the variance of a single outage is
// unknown. Use an expectation to bound them.
import { formatMs } from "@kvorum/base";
import type { Report } from "./report.ts";

export interface EventComparison {
  readonly what: string;
  /** As text; what did not happen is a dash. */
  readonly a: string;
  readonly b: string;
}

const NONE = "–";

/** Those that happened in one of the two at least. */
export function compareEvents(a: Report, b: Report): readonly EventComparison[] {
  const rows: readonly EventComparison[] = [
    { what: "outages", a: outagesText(a), b: outagesText(b) },
    { what: "lost writes", a: countText(a.durability.lost), b: countText(b.durability.lost) },
    ...exposedRegions(a, b).map((region) => ({
      what: `${region} caught up in`,
      a: catchUpText(a, region),
      b: catchUpText(b, region),
    })),
    ...exposedRegions(a, b).map((region) => ({
      what: `oldest that ${region} lacked`,
      a: exposureText(a, region),
      b: exposureText(b, region),
    })),
  ];
  return rows.filter((row) => row.a !== NONE || row.b !== NONE);
}

function outagesText({ outages }: Report): string {
  const lengths = outages.map(({ rtoMs }) => (rtoMs === null ? "until the end" : formatMs(rtoMs)));
  return lengths.length === 0 ? NONE : lengths.join(", ");
}

function catchUpText({ regions }: Report, wanted: string): string {
  const { catchUpMs = 0 } = regions.find(({ region }) => region === wanted) ?? {};
  return catchUpMs === null ? "not under load" : catchUpMs === 0 ? NONE : formatMs(catchUpMs);
}

function countText(count: number): string {
  return count === 0 ? NONE : count.toLocaleString("en-US");
}

function exposedRegions(a: Report, b: Report): readonly string[] {
  return [...new Set([...a.series.exposure, ...b.series.exposure].map(({ region }) => region))].sort();
}

/** At the worst sample; the age is omitted if it is unknown. */
function exposureText({ series }: Report, wanted: string): string {
  const points = series.exposure.find(({ region }) => region === wanted)?.points ?? [];
  const worstMs = Math.max(0, ...points.map(({ ageMs }) => ageMs ?? 0));
  return worstMs === 0 ? NONE : formatMs(worstMs);
}

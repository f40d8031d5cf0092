// Rebuilds and scores the built-in round-trip times. Each argument is a latency table, in any form that a topology's `latencies` takes.
// The sources are in docs/reference/fidelity.md#sources, and the method is in docs/internals/round-trips.md.
import { writeFileSync } from "node:fs";
import { DEFAULT_CLIENT_REGIONS, PLACES, placeOf } from "../../packages/core/wan/src/region-places.ts";
import { findBuiltInRoundTrip } from "../../packages/core/wan/src/region-rtt.ts";
import { topologyFilesIn } from "../../packages/operations/cluster/src/topology/load-topology.ts";
import { fitRoundTrips, type Measurement, percentile, type RoundTripsMs } from "./fit.ts";

const USAGE = `usage: node tools/round-trips/main.ts COMMAND TABLE.csv...
  rebuild          fit the tables, and write packages/core/wan/src/region-rtt.json
  cross-validate   leave out each table, and print the error on it of a fit to the others
  score            print the error of the built-in times on each table`;

const TABLE_FILE = new URL("../../packages/core/wan/src/region-rtt.json", import.meta.url);

/** Scenarios and seeds depend on the times among the default client regions, so each stays while the fit is within this share of it. */
const KEPT_DEVIATION_MAX = 0.2;

/** Twenty much used regions of AWS, and twenty of Google Cloud. */
const POPULAR_REGIONS =
  `us-east-1 us-east-2 us-west-1 us-west-2 ca-central-1 sa-east-1 eu-west-1 eu-west-2 eu-west-3 eu-central-1
  eu-north-1 eu-south-1 ap-south-1 ap-southeast-1 ap-southeast-2 ap-northeast-1 ap-northeast-2 ap-east-1 me-south-1 af-south-1
  us-central1 us-east1 us-east4 us-west1 us-west2 northamerica-northeast1 southamerica-east1 europe-west1 europe-west2 europe-west3
  europe-west4 europe-west9 europe-north1 asia-south1 asia-southeast1 asia-east1 asia-east2 asia-northeast1 asia-northeast3
  australia-southeast1`.split(/\s+/);

interface Source {
  readonly file: string;
  /** Between cloud regions in different places. */
  readonly links: readonly { readonly a: string; readonly b: string; readonly rttMs: number }[];
}

const COMMANDS = new Map([
  ["rebuild", rebuild],
  ["cross-validate", crossValidate],
  ["score", score],
]);

function rebuild(sources: readonly Source[]): void {
  const measurements = sources.flatMap(measurementsOf);
  const fittedMs = fitRoundTrips(measurements);
  const measured = new Set(measurements.map(({ a, b }) => `${a} ${b}`));
  const cell = (a: number, b: number): string => {
    const [rttMs, keptMs] = [fittedMs(a, b), findKeptMs(a, b)];
    if (!Number.isFinite(rttMs)) {
      throw new Error(`the tables do not connect ${PLACES[a]?.name} with ${PLACES[b]?.name}; give more of them`);
    }
    const isKept = keptMs !== undefined && Math.abs(keptMs / rttMs - 1) <= KEPT_DEVIATION_MAX;
    return `${measured.has(`${a} ${b}`) ? "" : "~"}${(isKept ? keptMs : rttMs).toFixed(1)}`;
  };
  const rows = PLACES.map(({ name }, b) => [name, Array.from({ length: b }, (_, a) => cell(a, b)).join(" ")]);
  writeFileSync(TABLE_FILE, `${JSON.stringify(Object.fromEntries(rows), null, 2)}\n`);
  console.log(`${measured.size} of ${(PLACES.length * (PLACES.length - 1)) / 2} pairs are measured`);
}

function findKeptMs(a: number, b: number): number | undefined {
  const [from, to] = [a, b].map((place) => DEFAULT_CLIENT_REGIONS.find((region) => indexOf(region) === place));
  return from === undefined || to === undefined ? undefined : findBuiltInRoundTrip(from, to)?.rttMs;
}

function crossValidate(sources: readonly Source[]): void {
  for (const source of sources) {
    const others = sources.filter((other) => other !== source);
    const fittedMs: RoundTripsMs = fitRoundTrips(others.flatMap(measurementsOf));
    const errors = source.links.map(({ a, b, rttMs }) => fittedMs(indexOf(a), indexOf(b)) / rttMs - 1);
    console.log(`${source.file}: ${errorText(errors)}`);
  }
}

function score(sources: readonly Source[]): void {
  for (const { file, links } of sources) {
    const scored = links.map(({ a, b, rttMs }) => {
      const builtIn = findBuiltInRoundTrip(a, b);
      const isPopular = POPULAR_REGIONS.includes(a) && POPULAR_REGIONS.includes(b);
      return { error: Number(builtIn?.rttMs) / rttMs - 1, groups: ["all", isPopular && "popular", builtIn?.origin] };
    });
    for (const group of ["all", "popular", "measured", "derived"]) {
      const errors = scored.filter(({ groups }) => groups.includes(group)).map(({ error }) => error);
      console.log(`${file}, ${group}: ${errorText(errors)}`);
    }
  }
}

function errorText(errors: readonly number[]): string {
  const at = (percent: number): string => `${(100 * percentile(errors.map(Math.abs), percent)).toFixed(1)}%`;
  return errors.length === 0 ? "no pairs" : `${errors.length} pairs, median ${at(50)}, p90 ${at(90)}, worst ${at(100)}`;
}

function readSource(file: string): Source {
  const { links, labels } = topologyFilesIn(".").readLatencies(file, []);
  const unknown = Object.keys(labels).filter((label) => indexOf(labels[label] ?? "") === -1);
  if (unknown.length > 0) {
    console.error(`${file}: skipped, since they are no known regions: ${unknown.join(", ")}`);
  }
  const known = links.filter(({ a, b }) => indexOf(a) !== -1 && indexOf(b) !== -1);
  return { file, links: known.filter(({ a, b }) => indexOf(a) !== indexOf(b)) };
}

/** One per pair of places: the median over the regions there. */
function measurementsOf({ links }: Source): readonly Measurement[] {
  const all = links.map(({ a, b, rttMs }) => ({
    a: Math.min(indexOf(a), indexOf(b)),
    b: Math.max(indexOf(a), indexOf(b)),
    rttMs,
  }));
  return [...Map.groupBy(all, ({ a, b }) => `${a} ${b}`).values()].flatMap((same) => {
    const timesMs = same.map(({ rttMs }) => rttMs);
    return same[0] === undefined ? [] : { ...same[0], rttMs: percentile(timesMs, 50) };
  });
}

/** Of the region's place; -1 for a custom region. */
function indexOf(region: string): number {
  return PLACES.findIndex(({ name }) => name === placeOf(region));
}

const [name = "", ...files] = process.argv.slice(2);
const command = COMMANDS.get(name);
if (command === undefined || files.length === 0) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  command(files.map(readSource));
}

// Defines every scalar metric once: its name, unit and traits, and how to read it and its range from a report. region-metrics.ts has the
// distributions, and results.ts turns both into rows. Almost every name is its path in report.json;
// docs/reference/measurements.md defines each.
import { sumOf } from "@kvorum/base";
import type { Distribution } from "@kvorum/measurements";
import type { Bounds } from "./bounds.ts";
import type { FunctionMetrics, FunctionRow } from "./function-schema.ts";
import { bytes, bytesPerSecond, type CheckedTable, type MetricTable, ms, number, percent } from "./metric-row.ts";
import {
  AGE,
  CERTIFICATE_AGE,
  CLIENT_COUNT,
  EXPOSURE,
  FUNCTION_COUNT,
  PEAK_EXPOSURE,
  READ_COUNT,
  RECOVERY,
  RUN_COUNT,
  RUN_DURATION,
  STALE_COUNT,
} from "./metric-traits.ts";
import { isMeasured, sampleCountOf } from "./region-metrics.ts";
import type { RegionMetrics, RegionRow } from "./region-schema.ts";
import type { LinkRow, LinkTraffic, Measured, ReportTopology } from "./report.ts";
import type { ExposurePoint } from "./series-schema.ts";
import type { Outage, Recovery } from "./trace-schema.ts";
import {
  combine,
  ENDLESS,
  exactly,
  largest,
  rangeOf,
  scaled,
  total,
  UNKNOWN,
  type UncertainRow,
} from "./uncertainty.ts";

export const PERCENTILES = ["min", "p50", "p90", "p95", "p99", "p999", "max"] as const;
export type Percentile = (typeof PERCENTILES)[number];
export const PERCENTILE_SHARES: Readonly<Record<Percentile, number>> = {
  min: 0,
  p50: 0.5,
  p90: 0.9,
  p95: 0.95,
  p99: 0.99,
  p999: 0.999,
  max: 1,
};

/** The session audit's counts cover the whole run, and are absent from a phase's row. */
type CountedRow = RegionMetrics & { readonly staleReads: Partial<RegionRow["staleReads"]> };

/** Scalar metrics of a client region. Its row has their ranges under the same names. */
export const REGION_COUNTS = {
  "staleReads.reads": { ...READ_COUNT, ...number(({ staleReads }) => staleReads.reads) },
  "staleReads.stale": {
    ...STALE_COUNT,
    ...number(({ staleReads }) => (staleReads.reads === 0 ? null : staleReads.stale)),
  },
  "staleReads.percent": {
    ...STALE_COUNT,
    ...percent(({ staleReads }) => percentOf(staleReads.stale, staleReads.reads)),
  },
  "staleReads.readYourWrites": { ...READ_COUNT, ...number((row) => ifActive(row, row.staleReads.readYourWrites)) },
  "staleReads.monotonicReads": { ...READ_COUNT, ...number((row) => ifActive(row, row.staleReads.monotonicReads)) },
  "operations.succeeded": { ...CLIENT_COUNT, ...number(({ operations }) => operations.succeeded) },
  "operations.failed": {
    ...CLIENT_COUNT,
    ...number((row) => (operationsIn([row]) === 0 ? null : row.operations.failed)),
  },
  "operations.failedPercent": {
    ...CLIENT_COUNT,
    ...percent(({ operations: { succeeded, failed } }) => percentOf(failed, failed + succeeded)),
  },
  probesUnseen: {
    ...RUN_COUNT,
    measuredBy: "probe",
    whenSlower: "grows",
    ...number(({ probesUnseen, timeToVisibleMs }) =>
      timeToVisibleMs === null && probesUnseen === 0 ? null : probesUnseen,
    ),
  },
} satisfies CheckedTable<CountedRow, number>;

/** Null if the region's clients did nothing. */
function ifActive(row: RegionMetrics, count: number | undefined): number | null {
  const isActive = row.operations.succeeded + row.operations.failed > 0 || row.staleReads.reads > 0;
  return isActive && count !== undefined ? count : null;
}

/** The operations of several regions together. */
export const OPERATION_TOTALS = {
  "operations.succeeded": {
    ...CLIENT_COUNT,
    ...number((rows) => total(rows.map((row) => read(row, "operations.succeeded", row.operations.succeeded)))),
  },
  "operations.failed": { ...CLIENT_COUNT, ...number(failedIn) },
  "operations.failedPercent": {
    ...CLIENT_COUNT,
    ...percent((rows) => combine([failedIn(rows)], ([count = 0]) => Math.min(100, (100 * count) / operationsIn(rows)))),
  },
} satisfies CheckedTable<readonly RegionMetrics[]>;

function operationsIn(rows: readonly RegionMetrics[]): number {
  return sumOf(rows, ({ operations }) => operations.succeeded + operations.failed);
}

function failedIn(rows: readonly RegionMetrics[]): Bounds | null {
  return operationsIn(rows) === 0
    ? null
    : total(rows.map((row) => read(row, "operations.failed", row.operations.failed)));
}

/** A phase's row has no lost writes. */
type CountedFunction = FunctionMetrics & Partial<Pick<FunctionRow, "lost">>;

/** Scalar metrics of a function workload, in one region or in several together. */
export const FUNCTION_COUNTS = {
  "function.succeeded": {
    ...FUNCTION_COUNT,
    ...number((rows) => exactly(sumOf(rows, ({ functionMs }) => functionMs.count))),
  },
  "function.failed": {
    ...FUNCTION_COUNT,
    ...number((rows) => (endedIn(rows) === 0 ? null : exactly(sumOf(rows, ({ failed }) => failed)))),
  },
  "function.failedPercent": {
    ...FUNCTION_COUNT,
    ...percent((rows) =>
      endedIn(rows) === 0 ? null : exactly((100 * sumOf(rows, ({ failed }) => failed)) / endedIn(rows)),
    ),
  },
  "function.conflicts": {
    ...FUNCTION_COUNT,
    ...number((rows) =>
      rows.some(({ commits }) => commits) ? exactly(sumOf(rows, ({ conflicts = 0 }) => conflicts)) : null,
    ),
  },
  "function.roundTrips": {
    ...FUNCTION_COUNT,
    ...number((rows) => largest(rows.map((row) => read(row, "roundTrips.max", row.roundTrips?.max)))),
  },
  "function.lost": {
    ...FUNCTION_COUNT,
    ...number((rows) =>
      combine(
        rows.map((row) => (row.functionMs.count === 0 && !row.lost ? null : read(row, "lost", row.lost))),
        (counts) => sumOf(counts, (count) => count),
      ),
    ),
  },
} satisfies CheckedTable<readonly CountedFunction[]>;

export function endedIn(rows: readonly FunctionMetrics[]): number {
  return sumOf(rows, ({ functionMs, failed }) => functionMs.count + failed);
}

/** What one region lacks of the committed data: the worst sample. Another region may have it; see `atRiskAmong`. */
export const EXPOSURE_METRICS = {
  "rpoExposure.entries": {
    ...EXPOSURE,
    ...number((points) => largest(points.map((it) => read(it, "entries", it.entries)))),
  },
  "rpoExposure.bytes": {
    ...EXPOSURE,
    ...bytes((points) => largest(points.map((it) => read(it, "bytes", it.bytes) ?? UNKNOWN))),
  },
  "rpoExposure.ageMs": {
    ...AGE,
    ...ms((points) => largest(points.map((it) => read(it, "ageMs", it.ageMs) ?? UNKNOWN))),
  },
} satisfies CheckedTable<readonly ExposurePoint[]>;

/** What faults cost a region: the worst of these recoveries. */
export const RECOVERY_METRICS = {
  catchUpMs: {
    ...RECOVERY,
    clocks: "runner-and-node",
    ...ms((all) => largest(all.map((it) => rangeOf(it, "catchUpMs", it.catchUpMs ?? Infinity)))),
  },
  "recovery.peakLagMs": { ...RECOVERY, ...ms((all) => largest(all.map((it) => read(it, "peakLagMs", it.peakLagMs)))) },
  "recovery.peakExposure.entries": { ...PEAK_EXPOSURE, ...number((all) => peakExposure(all, "entries")) },
  "recovery.peakExposure.bytes": { ...PEAK_EXPOSURE, ...bytes((all) => peakExposure(all, "bytes")) },
  "recovery.peakExposure.ageMs": { ...AGE, measuredBy: "faults", ...ms((all) => peakExposure(all, "ageMs")) },
  "recovery.snapshots": {
    ...RUN_COUNT,
    measuredBy: "faults",
    ...number((all) =>
      all.length === 0 ? null : total(all.map((it) => rangeOf(it, "neededSnapshot", Number(it.neededSnapshot)))),
    ),
  },
} satisfies CheckedTable<readonly Recovery[]>;

function peakExposure(all: readonly Recovery[], field: "entries" | "bytes" | "ageMs"): Bounds | null {
  return largest(
    all.map((it) => it.peakExposure && (read(it, `peakExposure.${field}`, it.peakExposure[field]) ?? UNKNOWN)),
  );
}

/** Of the links from one place to another: their sum, or the busiest. */
export const LINK_METRICS = {
  "link.bytes": { ...RUN_COUNT, ...bytes((links) => total(links.map((it) => read(it, "bytes", it.bytes)))) },
  "link.bytesPerSecond": {
    ...RUN_COUNT,
    ...bytesPerSecond((links) => total(links.map((it) => read(it, "bytesPerSecond", it.bytesPerSecond)))),
  },
  "link.utilizationPercent": { ...RUN_COUNT, ...percent(busiest) },
} satisfies CheckedTable<readonly (LinkRow | LinkTraffic)[]>;

/** Write unavailability: the worst outage. */
export const OUTAGE_METRICS = {
  "outages.count": { ...RUN_COUNT, ...number((outages) => exactly(outages.length)) },
  "outages.rtoMs": {
    ...RUN_DURATION,
    ...ms((outages) => largest(outages.map((it) => read(it, "rtoMs", it.rtoMs ?? Infinity)))),
  },
  "outages.detectMs": {
    ...RUN_DURATION,
    clocks: "runner-and-node",
    ...ms((outages) => largest(outages.map((it) => read(it, "detectMs", it.detectMs)))),
  },
  "outages.electMs": {
    ...RUN_DURATION,
    clocks: "two-nodes",
    ...ms((outages) => largest(outages.map((it) => read(it, "electMs", it.electMs)))),
  },
  "outages.firstCommitMs": {
    ...RUN_DURATION,
    clocks: "runner-and-node",
    ...ms((outages) => largest(outages.map((it) => read(it, "firstCommitMs", it.firstCommitMs)))),
  },
} satisfies CheckedTable<readonly Outage[]>;

/** Scalar metrics of the whole run. The report may have further ranges under the same names. */
export const RUN_METRICS = {
  "durability.acknowledged": { ...RUN_COUNT, ...number(({ durability }) => exactly(durability.acknowledged)) },
  "durability.lost": { ...RUN_COUNT, ...number(({ durability }) => exactly(durability.lost)) },
  "durability.lostUncertified": { ...RUN_COUNT, ...number(({ durability }) => exactly(durability.lostUncertified)) },
  "durability.datacentersDurableAtAckMin": {
    ...RUN_COUNT,
    ...number(({ durability }) => exactly(durability.datacentersDurableAtAckMin)),
  },
  "failover.count": { ...RUN_COUNT, ...number(({ failovers }) => exactly(failovers.length)) },
  "certificate.count": {
    ...RUN_COUNT,
    ...number(({ failovers }) => exactly(failovers.filter(({ certificate }) => certificate !== null).length)),
  },
  "certificate.commits": {
    ...RUN_COUNT,
    measuredBy: "forced-failovers",
    ...number((run) => worstCertificate(run, "commits", UNKNOWN)),
  },
  "certificate.oldestAgeMs": {
    ...CERTIFICATE_AGE,
    clocks: "runner-and-node",
    ...ms((run) => worstCertificate(run, "oldestAgeMs", null)),
  },
  "certificate.spanMs": { ...CERTIFICATE_AGE, ...ms((run) => worstCertificate(run, "spanMs", UNKNOWN)) },
  "quorumMs.p50": { ...RUN_DURATION, ...ms(({ quorumMs }) => (isMeasured(quorumMs) ? exactly(quorumMs.p50) : null)) },
  "quorumMs.p99": { ...RUN_DURATION, ...ms(({ quorumMs }) => (isMeasured(quorumMs) ? exactly(quorumMs.p99) : null)) },
  "saturation.count": { ...RUN_COUNT, ...number(({ saturation = [] }) => exactly(saturation.length)) },
  "saturation.lagGrowthMsPerSecond": {
    ...RUN_COUNT,
    ...number(
      ({ saturation = [] }) =>
        largest(saturation.map((row) => rangeOf(row, "lagGrowthMsPerSecond", row.lagGrowthMsPerSecond))) ?? exactly(0),
    ),
  },
} satisfies CheckedTable<Measured>;

function worstCertificate(
  { failovers }: Measured,
  field: "commits" | "oldestAgeMs" | "spanMs",
  ifAbsent: Bounds | null,
): Bounds | null {
  return largest(
    failovers.map((it) => it.certificate && (read(it, `certificate.${field}`, it.certificate[field]) ?? ifAbsent)),
  );
}

/** Metrics over all regions or links, which sweeps and summaries show. An expectation cannot name them. */
export const CLUSTER_METRICS = {
  "weightedLatencyMs.p50": ms((run) => weightedLatencyMs(run, "p50")),
  "weightedLatencyMs.p99": ms((run) => weightedLatencyMs(run, "p99")),
  "slowestLatencyMs.p99": ms((run) => largest(operationLatenciesOf(run, "p99").map(({ latencyMs }) => latencyMs))),
  "functionMs.p50": ms((run) => slowestFunctionMs(run, "p50")),
  "functionMs.p99": ms((run) => slowestFunctionMs(run, "p99")),
  "replicationLagMs.p50": ms((run) => worstLagMs(run, "p50")),
  "replicationLagMs.p99": ms((run) => worstLagMs(run, "p99")),
  "link.utilizationPercent": percent(({ links }) => busiest(links)),
  "shipped.kilobytesPerSecond": number(({ links, regionLinks, topology }) => {
    const shipping = links.filter(({ from, to }) => regionOf(topology, from) !== regionOf(topology, to));
    return scaled(LINK_METRICS["link.bytesPerSecond"].read(regionLinks ?? shipping), 1e-3);
  }),
  "cpu.utilizationPercent": percent(({ machines = [] }) =>
    busiest(machines.filter(({ resource }) => resource === "cpu")),
  ),
  "disk.utilizationPercent": percent(({ machines = [] }) =>
    busiest(machines.filter(({ resource }) => resource === "disk")),
  ),
  timeAboveMs: ms(({ timesAbove = [] }) => largest(timesAbove.map((it) => read(it, "timeMs", it.timeMs)))),
  "atRisk.ageMs": ms((run) => atRisk(run, "ageMs")),
  "atRisk.bytes": number((run) => atRisk(run, "bytes")),
  "atRisk.entries": number((run) => atRisk(run, "entries")),
} satisfies MetricTable<Measured>;

/** What a client waits for. Watches and queue deliveries are not requests. */
const REQUEST_METRICS = [
  "writeMs",
  "strongReadMs",
  "sessionReadMs",
  "boundedReadMs",
  "eventualReadMs",
  "listMs",
  "transactionMs",
] as const;

interface OperationLatency {
  readonly region: string;
  /** A metric such as `writeMs`, or `NAME functionMs`. */
  readonly name: string;
  /** Including the failed operations. */
  readonly count: number;
  readonly latencyMs: Bounds;
}

/** What users waited for, by region and kind. A function counts as a whole, and its calls do not. */
export function operationLatenciesOf(
  { regions, functions = [], otherOperations }: Measured,
  percentile: "p50" | "p99",
): readonly OperationLatency[] {
  const latencyOf = <Field extends string>(
    row: UncertainRow & Record<NoInfer<Field>, Distribution>,
    field: Field,
  ): Bounds => rangeOf(row, `${field}.${percentile}`, row[field][percentile]);
  const parts =
    otherOperations === undefined
      ? regions.flatMap((row) =>
          REQUEST_METRICS.map((name) => ({
            region: row.region,
            name,
            count: sampleCountOf(row, name),
            latencyMs: latencyOf(row, name),
          })),
        )
      : [
          ...functions.map((row) => ({
            region: row.region,
            name: `${row.name} functionMs`,
            count: endedIn([row]),
            latencyMs: latencyOf(row, "functionMs"),
          })),
          ...otherOperations
            .filter(({ name }) => REQUEST_METRICS.some((it) => it === name))
            .map((row) => ({ ...row, count: row.latencyMs.count, latencyMs: latencyOf(row, "latencyMs") })),
        ];
  return parts.filter(({ count }) => count > 0);
}

function weightedLatencyMs(run: Measured, percentile: "p50" | "p99"): Bounds | null {
  const parts = operationLatenciesOf(run, percentile);
  const all = sumOf(parts, ({ count }) => count);
  return all === 0 ? null : total(parts.map(({ count, latencyMs }) => scaled(latencyMs, count / all)));
}

function slowestFunctionMs({ functions = [] }: Measured, percentile: Percentile): Bounds | null {
  const measured = functions.filter(({ functionMs, failed }) => functionMs.count + failed > 0);
  return largest(measured.map((row) => read(row, `functionMs.${percentile}`, row.functionMs[percentile])));
}

function worstLagMs({ regions }: Measured, percentile: Percentile): Bounds | null {
  return largest(regions.map((row) => read(row, `replicationLagMs.${percentile}`, row.replicationLagMs?.[percentile])));
}

function atRisk({ series, phases }: Measured, field: "ageMs" | "entries" | "bytes"): Bounds | null {
  const points = series.exposure
    .flatMap((region) => region.points)
    .filter(({ atMs }) => phases.some(({ recorded, fromMs, toMs }) => recorded && atMs >= fromMs && atMs < toMs));
  return atRiskAmong(points, field);
}

/**
 * Data at risk: what no region but the primary has. A forced failover keeps what the most advanced region has, so the smallest
 * exposure at each moment counts.
 * @param points those of all regions
 */
export function atRiskAmong(points: readonly ExposurePoint[], field: "ageMs" | "entries" | "bytes"): Bounds | null {
  const smallest = [...Map.groupBy(points, ({ atMs }) => atMs).values()].map((moment) =>
    combine(
      moment.map((point) => read(point, field, point[field]) ?? { ...ENDLESS, low: 0 }),
      (numbers) => Math.min(...numbers),
    ),
  );
  return largest(smallest);
}

function busiest(rows: readonly (UncertainRow & Pick<LinkRow, "utilizationPercent">)[]): Bounds | null {
  return largest(rows.map((it) => read(it, "utilizationPercent", it.utilizationPercent)));
}

/** The region of a datacenter. */
export function regionOf({ regions }: ReportTopology, wanted: string): string | undefined {
  return regions.find(({ datacenters }) => datacenters.some(({ datacenter }) => datacenter === wanted))?.region;
}

function read(row: UncertainRow, name: string, value: number | null | undefined): Bounds | null {
  return value == null ? null : rangeOf(row, name, value);
}

function percentOf(part: number, whole: number): number | null {
  return whole === 0 ? null : (100 * part) / whole;
}

// Groups what went wrong in a run into episodes. Faults and effects that overlap in time are one episode; faults without an effect are none.
import { sumOf } from "@kvorum/base";
import { replicationDelayMsOf } from "@kvorum/wan";
import { EPISODE_DELAY_MS_MAX, EPISODE_LAG_MS_MIN } from "./limits.ts";
import { failedChecksOf, type Report, type Saturation } from "./report.ts";
import type { ClientPoint } from "./series-schema.ts";
import { type Slowdown, slowdownsOf } from "./slowdowns.ts";
import type { FailoverRow, FaultRow, Outage, Recovery, RegionBacklog } from "./trace-schema.ts";

/** In ms since the start of the load. `toMs` is infinite if it had not ended when the load did. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Consecutive buckets of a region's series in which operations failed. */
export interface Failures extends Period {
  readonly region: string;
  readonly points: readonly ClientPoint[];
}

interface Parts {
  readonly faults: FaultRow;
  readonly forcedFailovers: FailoverRow;
  /** Those of them that discarded entries. */
  readonly losses: FailoverRow;
  readonly outages: Outage;
  readonly failures: Failures;
  readonly slowdowns: Slowdown;
  readonly backlogs: RegionBacklog;
  readonly overloads: Saturation;
  /** A fault set back at least one datacenter of a region. */
  readonly recoveries: Recovery;
}

/** Faults and effects that overlap in time. The period covers all the effects, and each list is sorted by time. */
export type Episode = Period & { readonly [Kind in keyof Parts]: readonly Parts[Kind][] };

type Part = Period & { readonly kind: keyof Parts; readonly row: Parts[keyof Parts] };

/** These parts are what was done to the cluster, and the others what came of it. */
const CAUSES: readonly Part["kind"][] = ["faults", "forcedFailovers"];

/** The worst first: lost writes, then the loss of a region, then what failed a check, then what had not recovered, then by how long clients or data were affected. */
export function episodesOf(report: Report): readonly Episode[] {
  const groups: { toMs: number; readonly parts: Part[] }[] = [];
  for (const part of partsOf(report).toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = groups.at(-1);
    if (last !== undefined && part.fromMs < last.toMs + (part.kind === "faults" ? 0 : EPISODE_DELAY_MS_MAX)) {
      last.parts.push(part);
      last.toMs = Math.max(last.toMs, part.toMs);
    } else {
      groups.push({ toMs: part.toMs, parts: [part] });
    }
  }
  const failing = failedChecksOf(report).flatMap(
    ({ violation }) => violation?.faults.map((i) => report.faults[i]) ?? [],
  );
  const failedCheck = ({ faults }: Episode): number => Number(faults.some((fault) => failing.includes(fault)));
  return groups
    .filter(({ parts }) => parts.some(({ kind }) => !CAUSES.includes(kind)))
    .map(({ parts }) => episodeOf(parts))
    .toSorted(
      (a, b) =>
        b.losses.length - a.losses.length ||
        b.forcedFailovers.length - a.forcedFailovers.length ||
        failedCheck(b) - failedCheck(a) ||
        Number(b.toMs === Infinity) - Number(a.toMs === Infinity) ||
        harmMsOf(b, report) - harmMsOf(a, report) ||
        replicaLagMsOf(b) - replicaLagMsOf(a),
    );
}

/** The end of the last phase, or of the series if the run was stopped before it. */
export function loadEndMsOf({ phases, series, aborted }: Report): number {
  const plannedMs = phases.at(-1)?.toMs ?? 0;
  const lastMs = Math.max(0, ...series.replicas.map(({ points }) => points.at(-1)?.atMs ?? 0));
  return aborted ? Math.min(plannedMs, lastMs) : plannedMs;
}

/** Releases before 0.4 give only the phase of an overload. */
export function periodOfOverload({ phases }: Report, { phase, fromMs, toMs }: Saturation): Period {
  const wholePhase = phases.find(({ name }) => name === phase) ?? { fromMs: 0, toMs: 0 };
  return { fromMs: fromMs ?? wholePhase.fromMs, toMs: toMs ?? wholePhase.toMs };
}

export function periodOfOutage({ atMs, rtoMs }: Outage): Period {
  return { fromMs: atMs, toMs: atMs + (rtoMs ?? Infinity) };
}

export function periodOfBacklog({ fromMs, toMs }: RegionBacklog): Period {
  return { fromMs, toMs: toMs ?? Infinity };
}

export function hasLostWrites({ certificate }: FailoverRow): boolean {
  return certificate !== null && certificate.entries > 0 && certificate.commits !== 0;
}

function partsOf(report: Report): readonly Part[] {
  const {
    faults,
    failovers,
    outages,
    otherOutages = [],
    backlogs = [],
    saturation = [],
    recoveries = [],
    phases,
  } = report;
  const parts = <Kind extends keyof Parts>(
    kind: Kind,
    rows: readonly Parts[Kind][],
    periodOf: (row: Parts[Kind]) => Period,
  ): readonly Part[] => rows.map((row) => ({ ...periodOf(row), kind, row }));
  const periodOfFault = (fault: FaultRow | undefined): Period => ({
    fromMs: fault?.atMs ?? 0,
    toMs: fault?.endedAtMs ?? Infinity,
  });
  const isFarBehind = ({ region, peakLagMs }: RegionBacklog | Recovery): boolean =>
    peakLagMs >= EPISODE_LAG_MS_MIN + replicationDelayMsOf(report.topology, region);
  const isRecorded = ({ fromMs, toMs }: Period): boolean =>
    phases.some((it) => it.recorded && it.fromMs < toMs && fromMs < it.toMs);
  return [
    ...parts(
      "faults",
      faults.filter(({ failure }) => failure === null),
      periodOfFault,
    ),
    ...parts(
      "forcedFailovers",
      failovers.filter(({ forced }) => forced),
      ({ atMs }) => ({ fromMs: atMs, toMs: atMs }),
    ),
    ...parts("losses", failovers.filter(hasLostWrites), ({ atMs }) => ({ fromMs: atMs, toMs: atMs })),
    ...parts("outages", [...outages, ...otherOutages], periodOfOutage),
    ...parts("failures", failuresOf(report), (period) => period).filter(isRecorded),
    ...parts("slowdowns", slowdownsOf(report), (period) => period).filter(isRecorded),
    ...parts("backlogs", backlogs.filter(isFarBehind), periodOfBacklog).filter(isRecorded),
    ...parts("overloads", saturation, (row) => periodOfOverload(report, row)),
    ...parts(
      "recoveries",
      recoveries.filter((it) => (isFarBehind(it) && it.fellBehind !== false) || it.neededSnapshot),
      ({ fault, catchUpMs }) => {
        const { fromMs, toMs } = periodOfFault(faults[fault]);
        return { fromMs, toMs: toMs + (catchUpMs ?? Infinity) };
      },
    ),
  ];
}

/** An operation counts in the bucket in which it was due. Failures in a region's last bucket have not ended. */
function failuresOf(report: Report): readonly Failures[] {
  const { clients, bucketMs } = report.series;
  return clients.flatMap(({ region, points: all }) => {
    // A bucket may have only the later calls of a function.
    const points = all.filter(({ succeeded, failed }) => report.functions === undefined || succeeded + failed > 0);
    const runs: ClientPoint[][] = [];
    for (const [i, point] of points.entries()) {
      const continuesRun = point.failed > 0 && Boolean(points[i - 1]?.failed);
      if (continuesRun) {
        runs.at(-1)?.push(point);
      } else if (point.failed > 0) {
        runs.push([point]);
      }
    }
    return runs.map((run) => ({
      region,
      points: run,
      fromMs: run[0]?.atMs ?? 0,
      toMs: run.at(-1) === points.at(-1) ? Infinity : (run.at(-1)?.atMs ?? 0) + bucketMs,
    }));
  });
}

function episodeOf(parts: readonly Part[]): Episode {
  const rowsOf = <Kind extends keyof Parts>(wanted: Kind): readonly Parts[Kind][] =>
    parts.filter(({ kind }) => kind === wanted).map(({ row }) => row as Parts[Kind]);
  // A recovery's period is that of its fault, so it gives the times only if nothing else does.
  const measured = parts.filter(({ kind }) => !CAUSES.includes(kind) && kind !== "recoveries");
  const effects = measured.length > 0 ? measured : parts.filter(({ kind }) => kind === "recoveries");
  return {
    fromMs: Math.min(...effects.map(({ fromMs }) => fromMs)),
    toMs: Math.max(...effects.map(({ toMs }) => toMs)),
    faults: rowsOf("faults"),
    forcedFailovers: rowsOf("forcedFailovers"),
    losses: rowsOf("losses"),
    outages: rowsOf("outages"),
    failures: rowsOf("failures"),
    slowdowns: rowsOf("slowdowns"),
    backlogs: rowsOf("backlogs"),
    overloads: rowsOf("overloads"),
    recoveries: rowsOf("recoveries"),
  };
}

function replicaLagMsOf({ recoveries }: Episode): number {
  return Math.max(0, ...recoveries.map(({ peakLagMs }) => peakLagMs));
}

/** A lagging datacenter alone harms no client, and counts for nothing. */
function harmMsOf(episode: Episode, report: Report): number {
  const { outages, slowdowns, backlogs, overloads } = episode;
  return Math.max(
    failedMsOf(episode, report),
    ...[...Map.groupBy(outages, ({ region }) => region).values()].map((own) => sumOf(own, ({ rtoMs }) => rtoMs ?? 0)),
    ...slowdowns.map(({ slowMs }) => slowMs),
    ...backlogs.map(({ peakLagMs }) => peakLagMs),
    ...overloads.filter(({ resource }) => resource !== undefined).map(({ fromMs = 0, toMs = 0 }) => toMs - fromMs),
  );
}

/** Failures as a duration, to compare them with other effects: how long it would take if all operations of their region failed. */
export function failedMsOf({ failures }: Episode, { series }: Report): number {
  return failures
    .flatMap(({ points }) => points)
    .reduce((sum, { failed, succeeded }) => sum + (series.bucketMs * failed) / (failed + succeeded), 0);
}

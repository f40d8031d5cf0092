// An episode in words. The first sentence has its worst effect and what coincided with it; the second has the rest, and the recovery.
import { formatBytes, formatList, formatMs } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import type { Bounds } from "./bounds.ts";
import { countText } from "./cells.ts";
import { Citations, type CitedResult } from "./citations.ts";
import {
  type Episode,
  failedMsOf,
  loadEndMsOf,
  type Period,
  periodOfBacklog,
  periodOfOutage,
  periodOfOverload,
} from "./episodes.ts";
import { faultsText } from "./faults-text.ts";
import { lostFunctionsText } from "./functions.ts";
import { lagClauses } from "./lag-text.ts";
import { EPISODE_DELAY_MS_MAX, SATURATION } from "./limits.ts";
import { atRiskAmong, EXPOSURE_METRICS, RECOVERY_METRICS, regionOf } from "./metrics.ts";
import { type CitedEpisode, outageClauses, readClauses, unobservedClauses } from "./outage-text.ts";
import { formatEnds, periodOfAll, periodText } from "./period-text.ts";
import type { Report, Saturation } from "./report.ts";
import { findResult } from "./results.ts";
import type { ExposurePoint } from "./series-schema.ts";
import { resourceOf } from "./summary.ts";
import type { FaultRow, RegionBacklog } from "./trace-schema.ts";
import { exactly, formatPeak, formatRange, isInformative, largest, rangeOf, total, UNKNOWN } from "./uncertainty.ts";

export interface EpisodeText {
  readonly headline: string;
  readonly detail: string;
  /** Every number of both sentences. */
  readonly results: readonly CitedResult[];
}

/** A bucket this long, in ms, can be much longer than the failures in it. */
const COARSE_BUCKET_MS = 30_000;
const NO_LOSS = "no acknowledged write was lost";

/** One kind of effect in words, with the periods that the words are about. */
interface Effect {
  readonly clauses: readonly string[];
  readonly periods: readonly Period[];
}

export function episodeText(parts: Episode, report: Report): EpisodeText {
  const cite = new Citations();
  const episode = { ...parts, cite };
  const effects = effectsOf(episode, report);
  const [first = "", ...others] = effects.flatMap(({ clauses }) => clauses);
  const overload = overloadClause(episode, report);
  const indirectEffect = (): string => overload ?? replicaClause(episode, report);
  const effect = first === "" ? indirectEffect() : first;
  // A long fault joins others into one episode, even those that have nothing to do with the worst effect.
  const coinciding = episode.faults.filter((fault) => effects[0]?.periods.some((it) => overlaps(fault, it)) ?? true);
  const otherFaults = episode.faults.filter((fault) => !coinciding.includes(fault));
  const causes = [
    ...(first !== "" && overload !== null ? [`while ${overload}`] : []),
    ...(coinciding.length === 0 ? [] : [`during ${faultsText(coinciding, cite)}`]),
  ];
  return {
    headline: sentence([[effect, ...causes].join(effect === NO_LOSS ? " " : ", ")]),
    detail: sentence([
      ...others,
      ...unobservedClauses(episode, report),
      ...lagClauses(episode.faults, report, cite),
      ...readClauses(episode, report),
      ...riskClauses(episode, report),
      ...(otherFaults.length === 0 ? [] : [`the episode also had ${faultsText(otherFaults, cite)}`]),
      // After the loss of a region, part of the cluster recovers and part does not, and each effect has said which.
      ...(episode.forcedFailovers.length > 0 && episode.toMs === Infinity && others.length > 0
        ? []
        : [recoveryClause(episode, report)]),
    ]),
    results: cite.results,
  };
}

/** The worst first: lost writes, outages, and then the others by their duration. */
function effectsOf(episode: CitedEpisode, report: Report): readonly Effect[] {
  const { forcedFailovers, outages, failures, backlogs, slowdowns } = episode;
  const byHarm = [
    { clauses: failureClauses(episode, report), periods: failures, harmMs: failedMsOf(episode, report) },
    {
      clauses: backlogClauses(episode, report),
      periods: backlogs.map(periodOfBacklog),
      harmMs: peakOf(backlogs).value,
    },
    {
      clauses: slowdownClauses(episode, report),
      periods: slowdowns,
      harmMs: Math.max(0, ...slowdowns.map(({ slowMs }) => slowMs)),
    },
  ].sort((a, b) => b.harmMs - a.harmMs);
  return [
    // Any earlier fault may have kept the lost writes from being replicated.
    { clauses: lossClauses(episode, report), periods: forcedFailovers.map(({ atMs }) => ({ fromMs: 0, toMs: atMs })) },
    { clauses: outageClauses(episode, report), periods: outages.map(periodOfOutage) },
    ...byHarm,
  ].filter(({ clauses }) => clauses.length > 0);
}

/** An effect can begin shortly after its fault has ended. */
function overlaps({ atMs, endedAtMs }: FaultRow, { fromMs, toMs }: Period): boolean {
  return atMs <= toMs && fromMs < (endedAtMs ?? Infinity) + EPISODE_DELAY_MS_MAX;
}

function sentence(clauses: readonly string[]): string {
  const text = clauses.join("; ");
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

function lossClauses({ forcedFailovers, losses, cite }: CitedEpisode, report: Report): readonly string[] {
  const lost = findResult(report, "durability.lost");
  if (losses.length === 0) {
    return forcedFailovers.length > 0 && lost?.high === 0 ? [NO_LOSS] : [];
  }
  // The run counts its lost acknowledged writes once, at the end. If several episodes lost writes, each can report only the commits of
  // its certificates.
  const isOnly = report.failovers.filter(({ certificate }) => certificate?.entries).length === losses.length;
  if (isOnly && lost !== undefined && lost.high > 0) {
    const { lostUncertified } = report.durability;
    const listed =
      lostUncertified === 0
        ? "all listed in"
        : `${cite.number("durability.lostUncertified", lostUncertified)} of them missing from`;
    const functions = lostFunctionsText(report, cite);
    return [
      ...(functions === "" ? [] : [`the failover lost ${functions}`]),
      `${countText(cite.result(lost), "acknowledged write")} ${lost.high === 1 ? "was" : "were"} lost, ${listed} the failover's certificate`,
    ];
  }
  const commits = total(
    losses.map((it) =>
      it.certificate?.commits == null ? UNKNOWN : rangeOf(it, "certificate.commits", it.certificate.commits),
    ),
  );
  const count =
    commits.high === Infinity
      ? "an unknown number of commits"
      : countText(cite.range("certificate.commits", commits), "commit");
  return [`the failover discarded ${count}${isOnly ? ", none of them acknowledged" : ""}`];
}

/** Regions share a clause only if their failures began and ended together. The counts of a sampled run's series are estimates without a range. */
function failureClauses({ failures, forcedFailovers, outages, cite }: CitedEpisode, report: Report): readonly string[] {
  const isNear = (a: number, b: number): boolean => a === b || Math.abs(a - b) <= EPISODE_DELAY_MS_MAX;
  const byRegion = [...Map.groupBy(failures, ({ region }) => region).values()].map((own) => ({
    own,
    ...periodOfAll(own),
  }));
  const groups = Map.groupBy(byRegion, (one) =>
    byRegion.find((it) => isNear(it.fromMs, one.fromMs) && isNear(it.toMs, one.toMs)),
  );
  const countOf = (all: Episode["failures"]): number =>
    all.flatMap(({ points }) => points).reduce((sum, { failed }) => sum + failed, 0);
  return [...groups.values()]
    .map((group) => group.flatMap(({ own }) => own))
    .sort((a, b) => countOf(b) - countOf(a))
    .map((all) => {
      const regions = [...new Set(all.map(({ region }) => region))];
      const rows = report.regions.filter(({ region }) => regions.includes(region));
      const codes = [...new Set(rows.flatMap(({ operations }) => Object.keys(operations.errors)))];
      const scope = { region: regions.join(",") };
      const count = cite.range("operations.failed", exactly(countOf(all)), scope);
      // The buckets of the series would date the outages of these regions a second time, and less exactly.
      const isDated =
        forcedFailovers.length > 0 && regions.every((region) => outages.some((it) => it.region === region));
      const when = isDated
        ? ""
        : ` (due ${failedPeriodText(cite.period("failures", periodOfAll(all), scope), report)})`;
      const code = codes.length === 1 ? ` with ${codes[0]}` : "";
      return `${report.scale === undefined ? "" : "about "}${countText(count, "operation")} in ${formatList(regions.map(placeOf))} failed${code}${when}`;
    });
}

/** Failures are dated by the buckets in which they were due, up to a timeout before the charts show them. Long buckets say only between which times they happened. */
function failedPeriodText(period: Period, report: Report): string {
  if (report.series.bucketMs < COARSE_BUCKET_MS) {
    return periodText(period, report);
  }
  const { from, to } = formatEnds(period, report);
  return `at times between ${from} and ${to ?? "the end"}`;
}

/** Gives the latency of the slowest kind of operation, and only names the others. Empty if writes were lost, which matters more. */
function slowdownClauses({ slowdowns, losses, cite }: CitedEpisode, report: Report): readonly string[] {
  const [worst] = slowdowns.toSorted((a, b) => b.slowMs - a.slowMs);
  if (worst === undefined || losses.length > 0) {
    return [];
  }
  const { region, operations } = worst;
  const scope = { region, subject: operations };
  const slowMs = cite.number("slowdown.medianMs", worst.slowMs, scope);
  const usualMs = cite.number("slowdown.usualMs", worst.usualMs, scope);
  const others = slowdowns.filter((it) => it.region !== region || it.operations !== operations);
  const names = [...Map.groupBy(others, (it) => it.operations)].map(
    ([kind, own]) => `${kind} in ${formatList([...new Set(own.map((it) => placeOf(it.region)))])}`,
  );
  return [
    `${operations} in ${placeOf(region)} took about ${formatMs(slowMs)} instead of ${formatMs(usualMs)} ${periodText(cite.period("slowdown", worst, scope), report)}`,
    ...(names.length === 0 ? [] : [`${names.join(", and ")} were also slow`]),
  ];
}

/**
 * Gives the period and the peak lag of the region that was furthest behind. Other regions get only their peak, or nothing if writes
 * were lost.
 */
function backlogClauses({ backlogs, losses, cite }: CitedEpisode, report: Report): readonly string[] {
  const [worst, ...others] = [...Map.groupBy(backlogs, ({ region }) => region)]
    .map(([region, own]) => ({ region, own, peak: peakOf(own) }))
    .sort((a, b) => b.peak.value - a.peak.value);
  if (worst === undefined) {
    return [];
  }
  const { region, own } = worst;
  const period = cite.period("backlog", periodOfAll(own.map(periodOfBacklog)), { region });
  const times = own.length > 1 ? `${cite.number("backlog.count", own.length, { region })} times ` : "";
  const peakText = (it: typeof worst): string =>
    formatPeak(cite.range("backlog.peakLagMs", it.peak, { region: it.region }), formatMs);
  const more = losses.length > 0 ? "" : formatList(others.map((it) => `${placeOf(it.region)} by ${peakText(it)}`));
  return [
    `${placeOf(region)} fell behind ${times}${periodText(period, report)}, by ${peakText(worst)}${more && ` (${more})`}`,
  ];
}

function peakOf(backlogs: readonly RegionBacklog[]): Bounds {
  return largest(backlogs.map((it) => rangeOf(it, "peakLagMs", it.peakLagMs))) ?? exactly(0);
}

/** For an episode in which no whole region was behind, or whose report does not say. */
function replicaClause(episode: CitedEpisode, report: Report): string {
  const { cite, recoveries } = episode;
  const peak = cite.range("recovery.peakLagMs", RECOVERY_METRICS["recovery.peakLagMs"].read(recoveries) ?? UNKNOWN);
  const places = formatList([...new Set(episode.recoveries.map(({ region }) => placeOf(region)))]);
  return `a replica in ${places} fell behind ${periodText(cite.period("recovery", episode), report)}, by ${formatPeak(peak, formatMs)}`;
}

function overloadClause({ overloads, backlogs, outages, failures, cite }: CitedEpisode, report: Report): string | null {
  const [first] = overloads;
  if (first === undefined) {
    return null;
  }
  const names = [...new Set(overloads.map(resourceOf))];
  const isOwnLink =
    names.length + outages.length + failures.length === 1 &&
    first.resource === undefined &&
    backlogs.length > 0 &&
    backlogs.every(({ region }) => region === regionOf(report.topology, first.to));
  const clause = `${isOwnLink ? "its link" : formatList(names)} ${names.length === 1 ? "was" : "were"} full`;
  const toMs = Math.max(...overloads.map((row) => periodOfOverload(report, row).toMs));
  const isAlone = backlogs.length + outages.length + failures.length === 0;
  return isAlone
    ? `${clause} ${periodText(cite.period("saturation", { ...periodOfOverload(report, first), toMs }), report)}`
    : clause;
}

/**
 * Describes the worst backlog's effect on the region's readers and on the data at risk. Empty if the episode has an outage
 * or lost writes, which matter more.
 */
function riskClauses(
  { faults, overloads, backlogs, outages, losses, cite }: CitedEpisode,
  report: Report,
): readonly string[] {
  const [worst] = backlogs.toSorted((a, b) => b.peakLagMs - a.peakLagMs);
  if (worst === undefined || outages.length + losses.length > 0) {
    return [];
  }
  const { region } = worst;
  const { exposure, bucketMs } = report.series;
  const isInBucket = ({ fromMs, toMs }: RegionBacklog, atMs: number): boolean =>
    atMs + bucketMs > fromMs && atMs <= (toMs ?? Infinity);
  const pointsOf = (series: typeof exposure): readonly ExposurePoint[] =>
    series.flatMap(({ points }) => points).filter(({ atMs }) => isInBucket(worst, atMs));
  const ownPoints = pointsOf(exposure.filter((it) => it.region === region));
  // A bucket has one peak, so it says nothing about the smaller of two backlogs in it.
  const isHidden = (report.backlogs ?? []).some(
    (it) =>
      it.region === region && it.peakLagMs > worst.peakLagMs && ownPoints.some(({ atMs }) => isInBucket(it, atMs)),
  );
  const lacked = isHidden ? null : EXPOSURE_METRICS["rpoExposure.bytes"].read(ownPoints);
  const atRisk = atRiskAmong(pointsOf(exposure), "bytes");
  // Under an injected lag a region still stores every write, so it lacks only what is in flight at any time.
  const isOnlyLag = faults.length > 0 && overloads.length === 0 && faults.every(({ kind }) => kind === "lag");
  const isShown = (bytes: Bounds | null): bytes is Bounds =>
    !isOnlyLag && bytes !== null && bytes.high > 0 && bytes.high < Infinity;
  // The run's stalest read belongs to this episode if no other lag of the region can explain it.
  const staleness = findResult(report, "staleReads.stalenessMs.max", { region });
  const elsewhere = [
    ...(report.backlogs ?? []).filter((it) => !backlogs.includes(it)),
    ...recoveriesElsewhere(report, worst),
  ];
  const otherMs = Math.max(
    worst.peakLagMs / 2,
    ...elsewhere.filter((it) => it.region === region).map((it) => it.peakLagMs),
  );
  return [
    ...(staleness !== undefined && staleness.value > otherMs
      ? [`eventual reads in ${placeOf(region)} were stale by ${formatPeak(cite.result(staleness), formatMs)}`]
      : []),
    ...(isShown(lacked) && lacked.value !== atRisk?.value
      ? [`${placeOf(region)} lacked ${formatPeak(cite.range("rpoExposure.bytes", lacked, { region }), formatBytes)}`]
      : []),
    ...(isShown(atRisk)
      ? [
          `the data at risk, which only the primary region had, was ${formatPeak(cite.range("atRisk.bytes", atRisk), formatBytes)}`,
        ]
      : []),
  ];
}

function recoveriesElsewhere(
  { recoveries = [], faults }: Report,
  { fromMs, toMs }: RegionBacklog,
): Episode["recoveries"] {
  return recoveries.filter(({ fault, catchUpMs }) => {
    const { atMs = 0, endedAtMs = null } = faults[fault] ?? {};
    return atMs > (toMs ?? Infinity) || (endedAtMs ?? Infinity) + (catchUpMs ?? Infinity) < fromMs;
  });
}

/** One time per episode: from the end of its last fault until the last replica had caught up. */
function recoveryClause(episode: CitedEpisode, report: Report): string {
  const { faults, backlogs, recoveries, toMs, cite } = episode;
  const lasting = findLastingOverload(episode, report);
  if (lasting !== undefined) {
    const growth = rangeOf(lasting, "lagGrowthMsPerSecond", lasting.lagGrowthMsPerSecond);
    if (lasting.resource !== undefined) {
      return "there is no steady state: operations queue or fail, so a longer run would report worse results";
    }
    const rate = isInformative(growth)
      ? ` by ${formatRange(cite.range("saturation.lagGrowthMsPerSecond", growth), formatMs)} per second`
      : "";
    return `there is no steady state: lag grows${rate}, so a longer run would report more`;
  }
  if (toMs === Infinity) {
    return unrecoveredClause(episode, report);
  }
  const endOf = ({ endedAtMs }: FaultRow): number => endedAtMs ?? Infinity;
  const [last] = faults.toSorted((a, b) => endOf(b) - endOf(a));
  const own = (report.recoveries ?? []).filter(({ fault }) => report.faults[fault] === last);
  const catchUp = RECOVERY_METRICS.catchUpMs.read(own);
  const [slowest] = own.toSorted((a, b) => (b.catchUpMs ?? Infinity) - (a.catchUpMs ?? Infinity));
  if (last === undefined || catchUp === null || slowest === undefined || backlogs.length + recoveries.length === 0) {
    return untimedRecoveryClause(episode);
  }
  if (catchUp.value === Infinity) {
    return `a replica in ${placeOf(slowest.region)} ${catchUp.low === Infinity ? "was still" : "may still have been"} behind when the load ended`;
  }
  const fault = `the ${faults.length > 1 ? "last " : ""}fault ended`;
  const snapshots = RECOVERY_METRICS["recovery.snapshots"].read(recoveries);
  const snapshot = snapshots?.high ? `, ${snapshots.low > 0 ? "with" : "with or without"} a snapshot` : "";
  if (catchUp.high === 0) {
    // The end of a backlog is rounded, and that of a fault is not.
    return toMs < endOf(last) + 1
      ? `all replicas were up to date as soon as ${fault}${snapshot}`
      : `the cluster had recovered before the load ended${snapshot}`;
  }
  // A region may have caught up by another route while one of its datacenters was still down.
  const isRegion = backlogs.some((it) => it.region === slowest.region && (it.toMs ?? Infinity) > endOf(last));
  const subject = isRegion ? placeOf(slowest.region) : "the last replica";
  if (catchUp.low === 0 && catchUp.high === Infinity) {
    return `it is unknown how long ${subject} took to catch up after ${fault}${snapshot}`;
  }
  return `${subject} caught up ${formatRange(cite.range("catchUpMs", catchUp, { region: slowest.region }), formatMs)} after ${fault}${snapshot}`;
}

/** For an episode that has no time to catch up after a fault. */
function untimedRecoveryClause({ backlogs, overloads }: Episode): string {
  if (backlogs.length > 0) {
    return "the backlog then drained";
  }
  return overloads.length > 0
    ? "the overload ended before the load did"
    : "the cluster had recovered before the load ended";
}

/** An outage is seen from one region. The clients of another may have a leader again. */
function unrecoveredClause({ faults, outages, backlogs }: Episode, { series, failovers }: Report): string {
  // Nothing shows that the cluster is the cause.
  if (faults.length + outages.length + backlogs.length === 0) {
    return "that lasted until the load ended";
  }
  const outage = outages.find(({ rtoMs }) => rtoMs === null);
  if (outage?.unmeasured !== undefined) {
    return `no later write shows whether ${placeOf(outage.region)} recovered`;
  }
  const sinceMs = Math.max(outage?.atMs ?? Infinity, ...failovers.map(({ atMs }) => atMs));
  const writing = series.clients.filter(({ region, points }) => {
    const last = points.findLast(({ writeMsP50 }) => writeMsP50 !== null);
    return region !== outage?.region && last !== undefined && last.failed === 0 && last.atMs > sinceMs;
  });
  return outage === undefined || writing.length === 0
    ? "the cluster had not recovered when the load ended"
    : `when the load ended, writes from ${formatList(writing.map(({ region }) => placeOf(region)))} succeeded, but ${placeOf(outage.region)} had not recovered`;
}

/** A resource that was still full when the load ended, so that the results depend on the length of the run. */
function findLastingOverload({ overloads }: Episode, report: Report): Saturation | undefined {
  const endMs = Math.min(loadEndMsOf(report), report.phases.findLast(({ recorded }) => recorded)?.toMs ?? 0);
  return overloads.find((row) => periodOfOverload(report, row).toMs >= endMs - SATURATION.pauseMsMax);
}

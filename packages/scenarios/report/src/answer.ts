// What every format says first: the failed checks, what the loss of a region cost, failed functions, the times above a threshold that the scenario
// asks for, and a run's other episodes, or else what its clients typically saw.

import { formatCount, formatExactMs, formatList, formatNumber } from "@kvorum/base";
import { describeDelays, placeOf } from "@kvorum/wan";
import { wilsonBounds } from "./bounds.ts";
import { isAmongFailures } from "./caveats.ts";
import { resultText } from "./cells.ts";
import { Citations } from "./citations.ts";
import { type EpisodeText, episodeText } from "./episode-text.ts";
import { type Episode, episodesOf } from "./episodes.ts";
import { failedChecksParagraphs } from "./failed-checks.ts";
import { failedFunctionsParagraphs } from "./functions.ts";
import { EPISODES_SHOWN_MAX } from "./limits.ts";
import { comparedPhasesOf, mediansOf } from "./medians.ts";
import { regionOf } from "./metrics.ts";
import { periodText } from "./period-text.ts";
import { REGION_METRICS } from "./region-metrics.ts";
import type { PhaseRow, RampFileRow, Report } from "./report.ts";
import { findResult, type Result } from "./results.ts";
import { ownWriteSentences } from "./serving-replicas.ts";
import { bottleneckLine } from "./summary.ts";
import { formatTimeAbove, type TimeAboveRow, thresholdText, timeAboveSubject } from "./time-above.ts";
import type { FaultRow } from "./trace-schema.ts";
import { formatRange, rangeOf } from "./uncertainty.ts";

export interface Paragraph extends EpisodeText {
  /** Absent if it describes no episode. */
  readonly episode?: Episode;
  /** Of the first paragraph: why none of the report's numbers can be taken at face value. It precedes the headline. */
  readonly caveat?: string;
}

/** A median has changed between phases if it differs by this factor, and by this much in its unit: ms or percent. */
const CHANGE = { factorMin: 1.5, differenceMin: 5 };
/** A function whose median is within this share of a call's takes as long as that call. */
const SAME_LATENCY_SHARE = 0.05;
/** Changes that one sentence names. */
const CHANGES_NAMED_MAX = 2;

/** The worst first. Unless `isComplete`, only the first few episodes are included. */
export function answerOf(report: Report, { isComplete }: { readonly isComplete: boolean }): readonly Paragraph[] {
  // The measurement behind the cause follows the medians.
  const busy = report.busy && `These times and stale reads are unreliable: ${report.busy.replace(/ \(.*?\)/g, "")}.`;
  const { regions } = report.topology;
  const delays = regions.flatMap(({ region, replicationDelayMs: value }) =>
    value ? { name: "replicationDelayMs", region, value } : [],
  );
  const caveat = [...describeDelays(regions), ...conditionSentences(report), ...(busy ? [busy] : [])].join(" ");
  const paragraphs = [...failedChecksParagraphs(report, isComplete), ...paragraphsOf(report, isComplete)];
  const [first = { headline: "", detail: "", results: [] }, ...others] = paragraphs;
  return caveat === "" ? paragraphs : [{ ...first, caveat, results: [...delays, ...first.results] }, ...others];
}

function conditionSentences({ conditions }: Report): readonly string[] {
  const { before = [], after = [] } = conditions ?? {};
  const lists = {
    "Injected or set before this run": before,
    "Healed during the run": before.filter((it) => !after.includes(it)),
    "Changed during the run": after.filter((it) => !before.includes(it)),
  };
  return Object.entries(lists).flatMap(([label, texts]) =>
    texts.length === 0 ? [] : `${label}: ${texts.join("; ")}.`,
  );
}

export function paragraphText({ caveat = "", headline, detail }: Omit<Paragraph, "episode">): string {
  return [caveat, headline, detail].filter((text) => text !== "").join(" ");
}

function paragraphsOf(report: Report, isComplete: boolean): readonly Paragraph[] {
  const episodes = episodesOf(report);
  const shown = isComplete ? episodes : episodes.slice(0, EPISODES_SHOWN_MAX);
  const omitted = episodes.length - shown.length;
  const described = shown.map((episode) => ({ ...episodeText(episode, report), episode }));
  const losesRegion = ({ forcedFailovers }: Episode): boolean => forcedFailovers.length > 0;
  const leading = [
    ...unexplainedLoss(report, episodes),
    ...described.filter(({ episode }) => losesRegion(episode)),
    ...failedFunctionsParagraphs(report),
    // Expectations that differ only in their bound have the same result.
    ...[...new Map((report.timesAbove ?? []).map((row) => [JSON.stringify(row), row])).values()]
      .toSorted((a, b) => b.timeMs - a.timeMs)
      .slice(0, isComplete ? undefined : EPISODES_SHOWN_MAX)
      .map((row) => timeAboveParagraph(row, report)),
    ...described.filter(({ episode }) => !losesRegion(episode)),
  ];
  // Under an injected lag, the choice of a replica is not why reads miss their client's writes.
  const lagged = (report.lagPeriods ?? []).flatMap(({ clients }) => clients.map(({ region }) => region));
  const unlagged = report.regions.filter(({ region }) => !lagged.includes(region));
  const cite = new Citations();
  const sentences = [
    ...(omitted > 0 ? [`The details have ${formatCount(omitted, "smaller episode")}.`] : []),
    bottleneckLine(report, cite),
    ...sessionSentences(report, cite),
    ...latencySentences(report, episodes, cite),
    unaffectedSentence(report, episodes, cite),
    ...ownWriteSentences(unlagged, report.servedBy ?? [], cite),
  ].filter((sentence) => sentence !== "");
  const [headline = ""] = leading.length === 0 ? sentences.splice(0, 1) : [];
  sentences.push(...(report.rampFiles ?? []).map((ramp) => rampFileSentence(ramp, cite)));
  return headline === "" && sentences.length === 0
    ? leading
    : [...leading, { headline, detail: sentences.join(" "), results: cite.results }];
}

/** Typical latencies would misrepresent a run in which an episode has affected clients. */
function latencySentences(report: Report, episodes: readonly Episode[], cite: Citations): readonly string[] {
  if (report.failovers.length > 0) {
    return [failoverSentence(report, cite), ...branchSentences(report, episodes)];
  }
  if (!episodes.some(affectsClients)) {
    return typicalSentences(report, cite);
  }
  // An episode states lag only if it is a backlog, and a slower link adds lag without one.
  const isOnlySlow = episodes.every((episode) => !affectsClients({ ...episode, slowdowns: [] }));
  return isOnlySlow ? phaseSentences(report, cite, ({ to }) => to.name === "replicationLagMs.p50") : [];
}

/** False if only a part of a region was behind. */
function affectsClients({ outages, failures, slowdowns, backlogs, overloads }: Episode): boolean {
  return outages.length + failures.length + slowdowns.length + backlogs.length + overloads.length > 0;
}

/** A loss without a forced failover has no time, since the run finds it only at its end. */
function unexplainedLoss(report: Report, episodes: readonly Episode[]): readonly Paragraph[] {
  const { lostUncertified } = report.durability;
  return lostUncertified === 0 || episodes.filter(({ losses }) => losses.length > 0).length === 1
    ? []
    : [
        {
          headline: `The log lacks ${formatCount(lostUncertified, "acknowledged write")} that no certificate lists.`,
          detail: "",
          results: [{ name: "durability.lostUncertified", value: lostUncertified }],
        },
      ];
}

function timeAboveParagraph(row: TimeAboveRow, report: Report): Paragraph {
  const { of, region, phase, intervalMs, totalMs, periodCount, longestPeriods, unmeasured } = row;
  const cite = new Citations();
  const scope = { region, phase: phase ?? "", subject: timeAboveSubject(row) };
  const cited = (field: string, value: number): number => cite.number(`timeAbove.${field}`, value, scope);
  const time = cite.range("timeAboveMs", rangeOf(row, "timeMs", row.timeMs), scope);
  cited(of.endsWith("Percent") ? "thresholdPercent" : "thresholdMs", row.threshold);
  const subject = `${quantityOf(row)} in ${placeOf(region)}${phase === null ? "" : `, in phase ${phase},`}`;
  const howLong =
    time.low === 0 && time.high >= totalMs
      ? "an unknown time"
      : `${formatRange(time, formatTimeAbove)} in ${formatExactMs(cited("totalMs", totalMs))}`;
  const [longest] = longestPeriods;
  const count = `${report.scale === undefined ? "" : "about "}${formatCount(cited("periodCount", periodCount), "period")}, the longest`;
  const sentences = [
    longest &&
      `That was ${periodCount === 1 ? "" : `in ${count} `}${periodText(cite.period("timeAbove.longest", longest, scope), report)}.`,
    intervalMs !== null && `It is taken over intervals of ${formatExactMs(cited("intervalMs", intervalMs))}.`,
    !!unmeasured?.emptyIntervals &&
      `No operation was due in ${formatCount(cited("emptyIntervals", unmeasured.emptyIntervals), "interval")}, so they are unknown: set a longer interval, or a phase.`,
  ];
  return {
    headline: `${subject} was ${time.high === 0 ? "never " : ""}above ${thresholdText(row)}${time.high === 0 ? "" : ` for ${howLong}`}.`,
    detail: sentences.filter(Boolean).join(" "),
    results: cite.results,
  };
}

function quantityOf({ of, intervalMs }: TimeAboveRow): string {
  const [name, percentile] = of.split(".");
  const metric = REGION_METRICS.find((it) => it.name === name);
  if (metric === undefined) {
    return "The share of failures";
  }
  return intervalMs === null ? "Replication lag" : `The ${metric.heading} ${percentile}`;
}

function rampFileSentence(ramp: RampFileRow, cite: Citations): string {
  const { file, column, multiplier, startsAt, points, missingPoints, missing, ratePerSecondMax } = ramp;
  for (const [field, value] of Object.entries({ multiplier, points, missingPoints, ratePerSecondMax })) {
    cite.number(`rampFile.${field}`, value, { subject: file });
  }
  const start = startsAt.replace(
    /T(.{8})(.*)/,
    (_, clock, zone) => ` ${clock}${zone && ` UTC${zone.replace("Z", "")}`}`,
  );
  const filled = `; ${missingPoints} of its ${formatCount(points, "point")} ${missingPoints === 1 ? "was" : "were"} missing and ${missing === "zero" ? "set to zero" : "interpolated"}`;
  return `The traffic is ${multiplier === 1 ? "" : `${multiplier} times `}"${column}" of ${file} from ${start}, up to ${formatNumber(ratePerSecondMax)} a second${missingPoints === 0 ? "" : filled}.`;
}

/** From the workloads that check whether a client reads its own writes. */
function sessionSentences({ workloads }: Report, cite: Citations): readonly string[] {
  const checked = workloads.filter(({ counts }) => counts.readYourWrites !== undefined);
  const [missing, others] = [true, false].map((wanted) =>
    checked.filter(({ counts }) => (counts.readYourWrites !== 0) === wanted),
  );
  const times = (missing ?? []).map(
    ({ name, counts }) =>
      `${formatCount(cite.number("workload", counts.readYourWrites ?? 0, { subject: `${name} readYourWrites` }), "time")} in ${name}`,
  );
  const never = others?.length ? `, and never in ${formatList(others.map(({ name }) => name))}` : "";
  return times.length === 0 ? [] : [`A read missed its client's own write ${formatList(times)}${never}.`];
}

/** Compares the last phase before the first failover with the last one after all of them, so that no median pools both sides. */
function failoverSentence(report: Report, cite: Citations): string {
  const { failovers, faults } = report;
  const phases = report.phases.filter(({ recorded }) => recorded);
  const failoverFaults = faults.filter(({ kind }) => kind === "failover");
  const endMs = Math.max(...failoverFaults.flatMap(({ endedAtMs }) => endedAtMs ?? []));
  const before = phases.find(({ toMs }) => toMs <= (failovers[0]?.atMs ?? 0));
  const after = phases.findLast(({ fromMs }) => fromMs >= Math.max(endMs, failovers.at(-1)?.atMs ?? 0));
  const changes =
    before && after ? changesBetween(report, before, after).filter(({ to }) => to.name === "writeMs.p50") : [];
  const primary = `${placeOf(failovers.at(-1)?.toRegion ?? "")} is now the primary region`;
  return changes.length === 0 ? `${primary}.` : `${primary}: ${changesText(changes, cite)}.`;
}

/** What became of the entries that a forced failover abandoned. The run looks at its end, when it has healed every fault. */
function branchSentences({ quarantinedIn = [], topology }: Report, episodes: readonly Episode[]): readonly string[] {
  const places = [...new Set(quarantinedIn.map((datacenter) => placeOf(regionOf(topology, datacenter) ?? datacenter)))];
  const subject = episodes.some(({ toMs }) => toMs === Infinity)
    ? `After the load, with the faults healed, ${formatList(places)} had`
    : formatList(places);
  return places.length === 0
    ? []
    : [`${subject} rejoined and quarantined the old branch, whose writes an operator can reapply.`];
}

/** What changed from the first phase to later ones, or else the reads and lag of the farthest region. */
function typicalSentences(report: Report, cite: Citations): readonly string[] {
  const changes = phaseSentences(report, cite, () => true);
  return changes.length === 0 ? steadySentences(report, cite) : changes;
}

function phaseSentences(report: Report, cite: Citations, isWanted: (change: Change) => boolean): readonly string[] {
  const [first, ...later] = comparedPhasesOf(report);
  return later
    .map((phase) => ({
      phase,
      changes: (first === undefined ? [] : changesBetween(report, first, phase)).filter(isWanted),
    }))
    .filter(({ changes }) => changes.length > 0)
    .slice(0, EPISODES_SHOWN_MAX)
    .map(({ phase, changes }) => `In phase ${phase.name}, ${changesText(changes.slice(0, CHANGES_NAMED_MAX), cite)}.`);
}

interface Change {
  readonly heading: string;
  readonly from: Result;
  readonly to: Result;
}

/** Functions first, then the largest change. A change counts only if the nearest ends of the two ranges differ by the factor. */
function changesBetween(report: Report, first: PhaseRow, second: PhaseRow): readonly Change[] {
  const isComparable = ({ samples }: Result): boolean => (samples?.caveats ?? []).every((it) => it === "scheduling");
  const factorOf = ({ from, to }: Change): number => Math.max(to.low / from.high, from.low / to.high);
  const medians = [
    ...[...new Set(report.functions?.map(({ name }) => name))].map((subject) => ({
      name: "functionMs.p50",
      heading: `${subject} operation`,
      subject,
    })),
    ...mediansOf(report).map((median) => ({ ...median, subject: "" })),
  ];
  const isFunction = ({ to }: Change): number => Number(to.subject !== "");
  return report.regions
    .flatMap(({ region }) =>
      medians.flatMap(({ name, heading, subject }) => {
        const [from, to] = [first, second].map((phase) =>
          findResult(report, name, { region, subject, phase: phase.name }),
        );
        return from && to && isComparable(from) && isComparable(to) ? { heading, from, to } : [];
      }),
    )
    .filter(({ from, to }) => from.samples !== undefined || isSignificant(report, from, to))
    .filter((it) => factorOf(it) >= CHANGE.factorMin && Math.abs(it.to.value - it.from.value) >= CHANGE.differenceMin)
    .toSorted((a, b) => isFunction(b) - isFunction(a) || factorOf(b) - factorOf(a));
}

/** A share of a few dozen reads varies by chance. */
function isSignificant(report: Report, ...shares: readonly Result[]): boolean {
  const [a, b] = shares.map((share) =>
    wilsonBounds(share.value / 100, findResult(report, "staleReads.reads", share)?.value ?? 0),
  );
  return a !== undefined && b !== undefined && (a.high < b.low || b.high < a.low);
}

function changesText(changes: readonly Change[], cite: Citations): string {
  const texts = changes.map(({ heading, from, to }) => {
    const subject = from.samples === undefined ? heading : `the median ${heading}`;
    return `${subject} in ${placeOf(to.region)} ${to.value > from.value ? "rose" : "fell"} from ${resultText(cite.result(from))} to ${resultText(cite.result(to))}`;
  });
  return texts.join(", and ");
}

/** Operations that the leader serves. One is chosen for all regions, so that they are comparable. */
const LEADER_METRICS = [
  { name: "strongReadMs.p50", label: "a strong read" },
  { name: "writeMs.p50", label: "a write" },
  { name: "transactionMs.p50", label: "a transaction" },
] as const;

function steadySentences(report: Report, cite: Citations): readonly string[] {
  const byRegion = (name: string): readonly Result[] =>
    report.regions
      .flatMap(({ region }) => findResult(report, name, { region }) ?? [])
      .filter((result) => !isAmongFailures(result))
      .sort((a, b) => b.value - a.value);
  const leader = LEADER_METRICS.reduce((best, one) =>
    byRegion(one.name).length > byRegion(best.name).length ? one : best,
  );
  const [farthest] = [...byRegion(leader.name), ...byRegion("eventualReadMs.p50")];
  const { region = "" } = farthest ?? {};
  const [remote, local, stale] = [leader.name, "eventualReadMs.p50", "staleReads.percent"].map((name) =>
    byRegion(name).find((result) => result.region === region),
  );
  const reads = [
    ...(remote ? [`${leader.label} takes ${resultText(cite.result(remote))}`] : []),
    ...(local ? [`an eventual read ${remote ? "" : "takes "}${resultText(cite.result(local))}`] : []),
  ];
  const staleness = local && stale?.high ? `; ${resultText(cite.result(stale))} of those are stale` : "";
  const lags = byRegion("replicationLagMs.p50").map(
    (lag) => `${resultText(cite.result(lag))} in ${placeOf(lag.region)}`,
  );
  return [
    ...functionSentences(report, farthest?.value ?? 0, cite),
    ...(farthest ? [`From ${placeOf(region)}, ${reads.join(", ")}${staleness}.`] : []),
    ...(lags.length > 0 ? [`Replication lag is ${formatList(lags.slice(0, EPISODES_SHOWN_MAX))}.`] : []),
  ];
}

/** The slowest function, unless the call that the next sentence names takes as long, or may be a slower operation. */
function functionSentences(report: Report, callMs: number, cite: Citations): readonly string[] {
  const [slowest] = (report.functions ?? [])
    .flatMap((row) => {
      const median = findResult(report, "functionMs.p50", { region: row.region, subject: row.name });
      return median === undefined || isAmongFailures(median) ? [] : { row, median };
    })
    .sort((a, b) => b.median.value - a.median.value);
  const ratio = (slowest?.median.value ?? 0) / callMs;
  if (
    slowest === undefined ||
    Math.abs(ratio - 1) <= SAME_LATENCY_SHARE ||
    (ratio < 1 && report.otherOperations?.length !== 0)
  ) {
    return [];
  }
  const { name, region, roundTrips } = slowest.row;
  const count = cite.number("function.roundTrips.p50", roundTrips?.p50 ?? 0, { region, subject: name });
  return [
    `From ${placeOf(region)}, ${name} takes ${resultText(cite.result(slowest.median))}, with ${formatCount(count, "round trip")} to the primary region.`,
  ];
}

/** Names the kinds of harm that did not occur. A count is reported as zero only if its upper bound is zero. */
function unaffectedSentence(report: Report, episodes: readonly Episode[], cite: Citations): string {
  const faults = report.faults.filter(({ failure }) => failure === null);
  const injected = faults.length;
  const isZero = (name: string): boolean => findResult(report, name)?.high === 0;
  const opensWithLoss = episodes.some(({ forcedFailovers }) => forcedFailovers.length > 0);
  const clauses = [
    ...(isZero("operations.failedPercent") && report.regions.some((it) => it.operations.succeeded > 0)
      ? ["no operation failed"]
      : []),
    ...(isZero("durability.lost") && report.durability.acknowledged > 0 && !opensWithLoss
      ? ["no acknowledged write was lost"]
      : []),
  ];
  if (clauses.length === 0 || injected + episodes.length === 0) {
    return "";
  }
  const text = clauses.join(", and ");
  const plain = `N${text.slice(1)}`;
  if (episodes.length > 0) {
    return `${plain}.`;
  }
  if (!faults.every((fault) => hasOperationsDuring(fault, report))) {
    return `${plain}, but the run recorded no operation during ${injected === 1 ? "the fault" : "some of the faults"}.`;
  }
  return `Despite ${injected === 1 ? "the fault" : `${cite.number("faults.count", injected)} faults`}, ${text}.`;
}

/** As far as the buckets of the series can tell. */
function hasOperationsDuring({ atMs: fromMs, endedAtMs }: FaultRow, { series }: Report): boolean {
  const toMs = endedAtMs ?? Number.POSITIVE_INFINITY;
  return series.clients.some(({ points }) =>
    points.some(
      ({ atMs, succeeded, failed }) => succeeded + failed > 0 && atMs + series.bucketMs > fromMs && atMs <= toMs,
    ),
  );
}

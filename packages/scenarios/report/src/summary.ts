// The verdict and the details of a run as plain sentences, for the terminal, Markdown and the page.

import { formatBytes, formatCount, formatMs, formatNumber, formatPercent } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { isAmongFailures } from "./caveats.ts";
import { countText, percentText, resultText } from "./cells.ts";
import { Citations } from "./citations.ts";
import { hasLostWrites } from "./episodes.ts";
import { lostFunctionsText } from "./functions.ts";
import { regionOf } from "./metrics.ts";
import { momentText } from "./moments.ts";
import { outageLengthText } from "./outage-text.ts";
import { isMeasured } from "./region-metrics.ts";
import type { RegionMetrics } from "./region-schema.ts";
import { type LinkRow, type LinkTraffic, outcomeOf, type Report, type Saturation } from "./report.ts";
import { findResult, type Result } from "./results.ts";
import type { FailoverRow, Outage, Recovery, StaleGroup, WorkloadRow } from "./trace-schema.ts";
import { formatPeak, formatRange, isInformative, rangeOf, type UncertainRow, withMargin } from "./uncertainty.ts";

const RESOURCES = { cpu: "CPU", disk: "disk" } as const;

/** A lost write counts in peak lag until the failover discards it. It never arrives, so it has no replication lag. */
export const WITH_LOST_WRITES = "including lost writes";

/** One line: whether the run did what its scenario expects, and how many operations failed. */
export function verdictOf(report: Report): string {
  return `${checksSentence(report)} ${failuresLine(report)}`.trim();
}

/** Empty if no operation failed. */
export function failuresLine(report: Report): string {
  const failed = report.regions.reduce((sum, { operations }) => sum + operations.failed, 0);
  const all = report.regions.reduce((sum, { operations }) => sum + operations.succeeded, failed);
  const percent = findResult(report, "operations.failedPercent");
  if (percent !== undefined && percent.low < percent.high) {
    return `${formatRange(percent, percentText)} of the operations failed.`;
  }
  return failed === 0
    ? ""
    : `${failed.toLocaleString("en-US")} of ${formatCount(all, "operation")} failed (${formatPercent(failed, all)}).`;
}

/** What the machine added to a live run; empty on virtual time. */
export function schedulingLine({ scheduling }: Report): string {
  if (scheduling === undefined) {
    return "";
  }
  if (!isMeasured(scheduling.runnerMs)) {
    return "Scheduling delay was not measured: the run was too short.";
  }
  const { local, replicated } = scheduling.addedMs;
  const [read, write] = [local, replicated].map(({ p50, p99 }) => `${formatNumber(p50)} / ${formatNumber(p99)}`);
  const subject = isMeasured(scheduling.nodesMs)
    ? "Scheduling delay"
    : "The nodes reported no scheduling delay. The runner's";
  return `${subject} adds about ${read} ms to a local read, ${write} to a write; --on sim has none.`;
}

/** Groups of keys named in text; the page has them all. */
const STALE_GROUPS_MAX = 5;

/** What each fault, overload and workload did, one line each. */
export function detailsOf(report: Report): readonly { readonly label: string; readonly lines: readonly string[] }[] {
  const stale = report.staleGroups.filter((group) => group.stale > 0).map((it) => staleGroupLine(it, report));
  const lost = lostFunctionsText(report, new Citations());
  const more = stale.length - STALE_GROUPS_MAX;
  return [
    { label: "outage", lines: [...report.outages, ...(report.otherOutages ?? [])].map((it) => outageLine(it, report)) },
    { label: "overload", lines: (report.saturation ?? []).map((it) => saturationLine(it, report)) },
    { label: "recovery", lines: notableRecoveries(report).map((recovery) => recoveryLine(report, recovery)) },
    { label: "failover", lines: report.failovers.map((it) => failoverLine(it, report)) },
    {
      label: "stale",
      lines: [
        ...report.regions.flatMap((row) => staleRegionLines(row, report)),
        ...(more > 0 ? [...stale.slice(0, -more), `and ${more} more groups of keys: see report.html`] : stale),
      ],
    },
    { label: "workload", lines: report.workloads.map(workloadLine) },
    { label: "links", lines: [busiestLinkLine(report)].filter((line) => line !== "") },
    { label: "writes", lines: [durabilityLine(report), ...(lost === "" ? [] : [`lost: ${lost}`])] },
  ];
}

function checksSentence({ checks }: Report): string {
  const failed = checks.filter((check) => outcomeOf(check) === "failed").length;
  const notJudged = checks.filter((check) => outcomeOf(check) === "inconclusive");
  const total = formatCount(checks.length, "check");
  const [first] = notJudged;
  if (first === undefined) {
    return failed === 0 ? `All ${total} passed.` : `${failed} of ${total} failed.`;
  }
  // The reason must not read as an excuse for the failed checks.
  const conclusive =
    failed === 0 ? `${checks.length - notJudged.length} of ${total} passed,` : `${failed} of ${total} failed. Also`;
  return `${conclusive} ${notJudged.length} inconclusive: ${first.notJudged}.`;
}

/** What was full, such as `the link a → b` or `the CPU of a`. */
export function resourceOf({ from, to, resource }: Saturation): string {
  return resource === undefined ? `the link ${from} → ${to}` : `the ${RESOURCES[resource]} of ${from}`;
}

/** One line per overload: what was full, when, and how fast lag grew. */
function saturationLine(row: Saturation, report: Report): string {
  const { phase, fromMs, toMs, resource, bytesPerSecond } = row;
  const when =
    fromMs === undefined || toMs === undefined
      ? `in phase ${phase}`
      : `from ${momentText(fromMs, report)} to ${momentText(toMs, report)}`;
  return resource === undefined
    ? `${resourceOf(row)} was full ${when} at ${withMargin(row, "bytesPerSecond", bytesPerSecond, rateText)}${growthClause(row)}`
    : `${resourceOf(row)} was full ${when}`;
}

function growthClause(row: Saturation): string {
  const growth = rangeOf(row, "lagGrowthMsPerSecond", row.lagGrowthMsPerSecond);
  return isInformative(growth) ? `, and lag grew by ${formatRange(growth, formatMs)} per second` : "";
}

/** Datacenter pairs that share a link between regions have the same utilization, so their bytes decide. */
function busiestFirst(links: readonly (LinkRow | LinkTraffic)[]): readonly (LinkRow | LinkTraffic)[] {
  return links.toSorted(
    (a, b) => (b.utilizationPercent ?? 0) - (a.utilizationPercent ?? 0) || (b.bytes ?? 0) - (a.bytes ?? 0),
  );
}

/** Where the report has totals between regions, they replace the links of those regions' datacenters, which are only bounds. */
function comparedLinksOf({ links, regionLinks, topology }: Report): readonly (LinkRow | LinkTraffic)[] {
  return regionLinks === undefined
    ? links
    : [...regionLinks, ...links.filter(({ from, to }) => regionOf(topology, from) === regionOf(topology, to))];
}

/** The link with the highest utilization; empty when no traffic was counted. */
export function busiestLinkLine(report: Report): string {
  const [link] = busiestFirst(comparedLinksOf(report));
  const { utilizationPercent, bytes = 0, bytesPerSecond = 0 } = link ?? {};
  return link === undefined || utilizationPercent === undefined
    ? ""
    : `busiest ${link.from} → ${link.to}: ${utilizationText(link)} utilized, ${withMargin(link, "bytesPerSecond", bytesPerSecond, rateText)}, ${withMargin(link, "bytes", bytes, formatBytes)} in all`;
}

/**
 * The resource that was full for longest, and the busiest link, CPU and disk; empty without a machine profile. Utilization is a mean
 * over the run, which hides peaks, so only saturation makes a resource the bottleneck.
 */
export function bottleneckLine({ links, machines = [], regions, saturation = [] }: Report, cite: Citations): string {
  if (machines.length === 0) {
    return "";
  }
  const all = [
    ...machines.map((row) => ({ ...row, name: `the ${RESOURCES[row.resource]} of ${row.datacenter}` })),
    ...busiestFirst(links).map(({ from, to, utilizationPercent = 0, uncertainty }) => ({
      uncertainty,
      resource: "link",
      name: `the link ${from} → ${to}`,
      utilizationPercent,
    })),
  ].toSorted((a, b) => b.utilizationPercent - a.utilizationPercent);
  const [first, ...others] = all
    .filter(({ resource }, i) => all.findIndex((other) => other.resource === resource) === i)
    .map((row) => {
      cite.range(`${row.resource}.utilizationPercent`, rangeOf(row, "utilizationPercent", row.utilizationPercent));
      return `${row.name}, ${utilizationText(row)}`;
    });
  const ranking = `Averaged over the run, the busiest resource is ${first} utilized. Next: ${others.join("; ")}.`;
  const lengthMsOf = ({ fromMs = 0, toMs = 0 }: Saturation): number => toMs - fromMs;
  const [longest] = saturation.toSorted((a, b) => lengthMsOf(b) - lengthMsOf(a));
  if (longest !== undefined) {
    return `The bottleneck is ${resourceOf(longest)}, which was full. ${ranking}`;
  }
  const hasRefusals = regions.some(({ operations }) => (operations.errors.resource_exhausted ?? 0) > 0);
  return hasRefusals
    ? "Operations failed with resource_exhausted although nothing was saturated: too many were in flight. " +
        `Unless a fault delayed them, give the workload more clients. ${ranking}`
    : ranking;
}

/** A region's latency, lag and stale reads over the whole run. Empty after a failover, which these numbers would pool. */
export function regionSentence({ region }: RegionMetrics, report: Report): string {
  const { failovers, topology, durability } = report;
  const find = (name: string): Result | undefined => findResult(report, name, { region });
  const place = placeOf(region);
  const source = placeOf(topology.primaryRegion);
  const [write, lag, visible, visibleP99] = [
    "writeMs.p50",
    "replicationLagMs.p50",
    "timeToVisibleMs.p50",
    "timeToVisibleMs.p99",
  ].map(find);
  if (failovers.length > 0) {
    return "";
  }
  if (region === topology.primaryRegion) {
    return write === undefined || isAmongFailures(write)
      ? ""
      : `${place} is the primary region: the median write takes ${resultText(write)}, and is acknowledged once ${formatCount(durability.datacentersDurableAtAckMin, "datacenter")} or more have it on disk.`;
  }
  const visibility =
    visible === undefined
      ? lag && `${place} runs ${resultText(lag)} behind ${source}, at the median.`
      : `A write acknowledged in ${source} became visible in ${place} after ${resultText(visible)} at the median, and ${resultText(visibleP99)} at p99.`;
  const [stale, staleness] = ["staleReads.percent", "staleReads.stalenessMs.max"].map(find);
  const age = stale?.value && staleness ? `, by ${formatPeak(staleness, formatMs)}` : "";
  return `${visibility ?? ""} ${stale ? `In ${place}, ${resultText(stale)} of the eventual reads were stale${age}.` : ""}`.trim();
}

/** What went wrong for the clients of a region; empty when nothing did. */
export function troublesOf(row: RegionMetrics): readonly string[] {
  const { failed, errors, callErrors = {} } = row.operations;
  const calls = Object.entries(callErrors);
  const failedCalls = calls.reduce((sum, [, count]) => sum + count, 0);
  const codes = Object.entries(errors).map(
    ([code, count]) => `${code} ${withMargin(row, `operations.errors.${code}`, count, String)}`,
  );
  const failedMax = rangeOf(row, "operations.failed", failed).high;
  return [
    ...(failed === 0 && failedMax > 0
      ? [`up to ${formatCount(failedMax, "operation")} outside the sample may have failed`]
      : []),
    ...(failed > 0 ? [`${countIn(row, "operations.failed", failed, "operation")} failed (${codes.join(", ")})`] : []),
    ...(failedCalls > 0
      ? [`${formatCount(failedCalls, "call")} failed (${calls.map((entry) => entry.join(" ")).join(", ")})`]
      : []),
    ...(row.probesUnseen > 0 ? [`${countIn(row, "probesUnseen", row.probesUnseen, "probe")} not seen in time`] : []),
    ...(row.unmeasured === undefined ? [] : unmeasuredLines(row.unmeasured)),
  ];
}

function unmeasuredLines({
  entries,
  reads,
  probes,
  isJournalMissing,
  bounds,
}: NonNullable<RegionMetrics["unmeasured"]>): readonly string[] {
  const counts = [
    ...(entries > 0 ? [`the lag of ${formatCount(entries, "entry", "entries")}`] : []),
    ...(reads > 0 ? [`the staleness of ${formatCount(reads, "read")}`] : []),
    ...(probes > 0 ? [`the time to visible of ${formatCount(probes, "probe")}`] : []),
  ];
  const isOpen = Object.values(bounds).some(([, high]) => high === null);
  return [
    ...(counts.length === 0
      ? []
      : [`not measured: ${counts.join(", ")}; ${isOpen ? "the results may be higher" : "counted at an upper bound"}`]),
    ...(isJournalMissing ? ["a datacenter did not report to the end: it was down"] : []),
  ];
}

/** The recoveries that the details show, the costliest first. Those of regions that a fault did not set back are left out. */
export function notableRecoveries({ recoveries = [] }: Report): readonly Recovery[] {
  return recoveries
    .filter(({ catchUpMs, neededSnapshot, fellBehind }) => catchUpMs !== 0 || neededSnapshot || fellBehind)
    .toSorted((a, b) => Number(b.catchUpMs === null) - Number(a.catchUpMs === null) || b.peakLagMs - a.peakLagMs);
}

/** One line per fault and region. */
function recoveryLine(report: Report, recovery: Recovery): string {
  const { region, peakLagMs, peakExposure: risk, neededSnapshot } = recovery;
  const caughtUp = catchUpText(recovery, faultTitle(report, recovery));
  const size = risk?.bytes == null ? "" : `, ${withMargin(recovery, "peakExposure.bytes", risk.bytes, formatBytes)}`;
  const lacked =
    risk === null ? "" : `, lacked ${countIn(recovery, "peakExposure.entries", risk.entries)} entries${size}`;
  const scope = report.failovers.some(hasLostWrites) ? ` ${WITH_LOST_WRITES}` : "";
  return `${region} ${caughtUp}: peak lag ${withMargin(recovery, "peakLagMs", peakLagMs, formatMs)}${scope}${lacked}; ${neededSnapshot ? "needed a" : "no"} snapshot`;
}

function catchUpText(recovery: Recovery, fault: string): string {
  const { catchUpMs } = recovery;
  if (catchUpMs === null) {
    return `was still behind when the load ended, after ${fault}`;
  }
  if (catchUpMs === 0) {
    return `fell behind during ${fault}, and was up to date as soon as it ended`;
  }
  return `caught up ${withMargin(recovery, "catchUpMs", catchUpMs, formatMs)} after the end of ${fault}`;
}

export function faultTitle(report: Report, { fault, name }: Recovery): string {
  const { kind = "fault", atMs = 0, endedAtMs = null } = report.faults[fault] ?? {};
  return `${name ?? kind} (${momentText(atMs, report)} to ${endedAtMs === null ? "the end" : momentText(endedAtMs, report)})`;
}

const OUTAGE_STAGES = [
  ["detect", "detectMs"],
  ["elect", "electMs"],
  ["first commit", "firstCommitMs"],
] as const;

/** One line per outage: its duration, start and breakdown. */
function outageLine(outage: Outage, report: Report): string {
  const { region, atMs, fault } = outage;
  const length = outageLengthText(outage);
  const cause = ` (${fault === null ? "" : `${fault}, `}seen from ${region})`;
  if (length === null) {
    return `no write from ${momentText(atMs, report)} until the end${cause}`;
  }
  const parts = OUTAGE_STAGES.flatMap(([label, name]) => {
    const stage = outage[name] === null ? null : rangeOf(outage, name, outage[name]);
    return stage !== null && isInformative(stage) ? `${label} ${formatRange(stage, formatMs)}` : [];
  });
  return `no write for ${length} from ${momentText(atMs, report)}${cause}${parts.length === 0 ? "" : `: ${parts.join(", ")}`}`;
}

/** One line per failover: where to, and what it cost. */
function failoverLine(row: FailoverRow, report: Report): string {
  const { atMs, toRegion, forced, epoch, certificate } = row;
  const what = `${forced ? "forced" : "planned"} to ${toRegion} at ${momentText(atMs, report)}, epoch ${epoch}`;
  if (certificate === null) {
    return `${what}: nothing lost`;
  }
  const { commits, entries, bytes, spanMs } = certificate;
  const span =
    spanMs == null || commits === 0
      ? ""
      : `, written within ${withMargin(row, "certificate.spanMs", spanMs, formatMs)}`;
  const size = bytes === null ? "" : ` (${countIn(row, "certificate.bytes", bytes)} bytes)`;
  return commits === null
    ? `${what}: lost the contents of ${countIn(row, "certificate.entries", entries)} entries that could not be read from any disk`
    : `${what}: ${countIn(row, "certificate.commits", commits, "commit")} certified as lost${size}${span}`;
}

/** A group of keys counts only the reads that a datacenter could check by itself. The region's total counts every read. */
function lacksStaleReads({ regions, staleGroups }: Report, region: string): boolean {
  const grouped = staleGroups.reduce((sum, it) => sum + (it.region === region ? it.stale : 0), 0);
  return grouped < (regions.find((it) => it.region === region)?.staleReads.stale ?? 0);
}

/** All stale reads of a region, unless its groups of keys have them. */
function staleRegionLines(row: RegionMetrics, report: Report): readonly string[] {
  const { region, staleReads } = row;
  const [percent, p50, max] = ["percent", "stalenessMs.p50", "stalenessMs.max"].map((name) =>
    resultText(findResult(report, `staleReads.${name}`, { region })),
  );
  const reads = countIn(row, "staleReads.reads", staleReads.reads, "read");
  return lacksStaleReads(report, region)
    ? [
        `all keys read from ${region}: ${countIn(row, "staleReads.stale", staleReads.stale)} of ${reads} stale (${percent}), p50 ${p50}, worst ${max}`,
      ]
    : [];
}

/** One line per group of keys and region: how much of what was read was stale, and how old. */
function staleGroupLine({ keyPrefix, region, reads, stale, ...group }: StaleGroup, report: Report): string {
  const scope = lacksStaleReads(report, region)
    ? "; this counts only the reads that a datacenter could check by itself"
    : "";
  return `${keyPrefix} read from ${region}: ${stale} of ${formatCount(reads, "read")} stale (${formatPercent(stale, reads)}), p50 ${formatMs(group.stalenessMsP50)}, worst ${formatMs(group.stalenessMsMax)}${scope}`;
}

/** One line per workload: what it counted. */
function workloadLine({ name, kind, region, counts, uncertainty }: WorkloadRow): string {
  const numbers = Object.entries(counts).map(
    ([what, value]) => `${what} ${countIn({ uncertainty }, `counts.${what}`, value)}`,
  );
  return `${name}${region === "" ? "" : ` (${kind}, ${region})`}${numbers.length === 0 ? "" : `: ${numbers.join(", ")}`}`;
}

/** The durability guarantee, and whether it was met. */
export function durabilityLine(report: Report): string {
  const { acknowledged, lost, lostUncertified, datacentersDurableAtAckMin } = report.durability;
  if (acknowledged === 0) {
    return "no write was acknowledged";
  }
  const certified = lost === 0 ? "" : `, ${lostUncertified} of them uncertified`;
  return `${countIn(report, "durability.acknowledged", acknowledged, "acknowledged write")}, ${withMargin(report, "durability.lost", lost, String)} lost${certified}; each on disk in at least ${formatCount(datacentersDurableAtAckMin, "datacenter")}`;
}

function countIn(row: UncertainRow, name: string, count: number, noun?: string): string {
  return countText(rangeOf(row, name, count), noun);
}

function rateText(bytesPerSecond: number): string {
  return `${formatBytes(bytesPerSecond)}/s`;
}

function utilizationText(row: UncertainRow & { readonly utilizationPercent?: number | undefined }): string {
  return withMargin(row, "utilizationPercent", row.utilizationPercent ?? 0, (percent) => formatPercent(percent, 100));
}

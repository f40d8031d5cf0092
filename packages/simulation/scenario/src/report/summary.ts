// The results as plain sentences, for the terminal report and the page.

import { formatBytes, formatCount, formatMoment, formatMs, formatNumber, formatPercent } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { RECOVERIES_SHOWN_MAX, SATURATION } from "../limits.ts";
import { isAmongFailures } from "./caveats.ts";
import { percentText, stalePercentText } from "./cells.ts";
import { isMeasured } from "./metrics.ts";
import type { RegionMetrics } from "./region-schema.ts";
import { outcomeOf, type Report, type Saturation } from "./report.ts";
import type { FailoverRow, Outage, Recovery, StaleGroup, WorkloadRow } from "./trace-schema.ts";
import { type UncertainRow, uncertaintyOf, withMargin } from "./uncertainty.ts";

const RESOURCES = { cpu: "CPU", disk: "disk" } as const;

/** One line: whether the run did what its scenario expects, and how many operations failed. */
export function verdictOf(report: Report): string {
  return `${checksSentence(report)} ${failuresLine(report)}`.trim();
}

/** Empty if no operation failed. */
export function failuresLine({ regions }: Report): string {
  const failed = regions.reduce((sum, { operations }) => sum + operations.failed, 0);
  const all = regions.reduce((sum, { operations }) => sum + operations.succeeded, failed);
  const [low = 0, high = 0] = ([0, 1] as const).map((end) =>
    regions.reduce((sum, row) => sum + uncertaintyOf(row, "operations.failed", row.operations.failed)[end], 0),
  );
  if (low < high) {
    return `${percentText((100 * low) / (all || 1))} to ${percentText(Math.min(100, (100 * high) / all))} of the operations failed.`;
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

function checksSentence({ checks }: Report): string {
  const failed = checks.filter((check) => outcomeOf(check) === "failed").length;
  const notJudged = checks.filter((check) => outcomeOf(check) === "not_judged");
  const total = formatCount(checks.length, "check");
  const [first] = notJudged;
  if (first === undefined) {
    return failed === 0 ? `All ${total} passed.` : `${failed} of ${total} failed.`;
  }
  const conclusive =
    failed === 0 ? `${checks.length - notJudged.length} of ${total} passed` : `${failed} of ${total} failed`;
  return `${conclusive}, ${notJudged.length} inconclusive: ${first.notJudged}.`;
}

/** Precedes all results: without a steady state, lag depends on the length of the run. Empty if there is one. */
export function saturationWarning({ saturation = [], phases }: Report): string {
  const [worst, ...others] = saturation;
  if (worst === undefined) {
    return "";
  }
  const { fromMs, toMs } = worst;
  const phase = phases.find(({ name }) => name === worst.phase);
  const isLasting = toMs === undefined || phase === undefined || toMs >= phase.toMs - SATURATION.pauseMsMax;
  const inPhase = phases.filter(({ recorded }) => recorded).length > 1 ? ` in phase ${worst.phase}` : "";
  const when = isLasting ? inPhase : ` from ${formatMoment(fromMs ?? 0)} to ${formatMoment(toMs)}`;
  const links = new Set(others.map(nameOf));
  links.delete(nameOf(worst));
  const more = links.size === 0 ? "" : ` Also full: ${[...links].join(", ")}.`;
  return `No steady state${when}: ${saturationText(worst)}.${more} A longer ${isLasting ? "run" : "overload"} would report ${worst.resource === undefined ? "more lag" : "worse results"}.`;
}

export function saturationText(row: Saturation): string {
  const { from, to, resource, lagGrowthMsPerSecond, bytesPerSecond } = row;
  if (resource !== undefined) {
    return `operations queue or fail, and the ${RESOURCES[resource]} of ${from} is full`;
  }
  return `lag grows by ${withMargin(row, "lagGrowthMsPerSecond", lagGrowthMsPerSecond)} ms per second, and the link ${from} → ${to} is full at ${withMargin(row, "bytesPerSecond", bytesPerSecond, rateText)}`;
}

/** Datacenter pairs that share a link between regions have the same utilization, so their bytes decide. */
function busiestFirst(links: Report["links"]): Report["links"] {
  return links.toSorted(
    (a, b) => (b.utilizationPercent ?? 0) - (a.utilizationPercent ?? 0) || (b.bytes ?? 0) - (a.bytes ?? 0),
  );
}

/** The link with the highest utilization; empty when no traffic was counted. */
export function busiestLinkLine({ links }: Report): string {
  const [link] = busiestFirst(links);
  const { utilizationPercent, bytes = 0, bytesPerSecond = 0 } = link ?? {};
  return link === undefined || utilizationPercent === undefined
    ? ""
    : `busiest ${link.from} → ${link.to}: ${utilizationText(link)} utilized, ${withMargin(link, "bytesPerSecond", bytesPerSecond, rateText)}, ${withMargin(link, "bytes", bytes, formatBytes)} in all`;
}

/** The busiest of the links, CPUs and disks, and of each other kind; empty without a machine profile. */
function bottleneckLine({ links, machines = [], regions, saturation = [] }: Report): string {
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
    .map((row) => `${row.name}, ${utilizationText(row)}`);
  const ranking = `${first} utilized. Next: ${others.join("; ")}.`;
  const hasRefusals = regions.some(({ operations }) => (operations.errors.resource_exhausted ?? 0) > 0);
  return hasRefusals && saturation.length === 0
    ? "Operations failed with resource_exhausted although nothing was saturated: too many were in flight. " +
        `Unless a fault delayed them, give the workload more clients. The busiest resource is ${ranking}`
    : `The bottleneck is ${ranking}`;
}

/** Precede the results, after the warning about saturation. */
export function notesOf(report: Report): readonly string[] {
  return [...(report.warnings ?? []), bottleneckLine(report)].filter((line) => line !== "");
}

/** Summarizes this region's client results against the primary region; empty if nothing was measured there. */
export function regionSentence(row: RegionMetrics, report: Report): string {
  if (row.region === report.topology.primaryRegion) {
    return isMeasured(row.writeMs) && !isAmongFailures(row, "writeMs", "p50") ? primarySentence(row, report) : "";
  }
  return [visibilityOf(row, report), stalenessOf(row)].filter((sentence) => sentence !== "").join(" ");
}

/** What went wrong for the clients of a region; empty when nothing did. */
export function troublesOf(row: RegionMetrics): readonly string[] {
  const { failed, errors } = row.operations;
  const codes = Object.entries(errors).map(
    ([code, count]) => `${code} ${withMargin(row, `operations.errors.${code}`, count, String)}`,
  );
  const [, failedMax] = uncertaintyOf(row, "operations.failed", failed);
  return [
    ...(failed === 0 && failedMax > 0
      ? [`up to ${formatCount(failedMax, "operation")} outside the sample may have failed`]
      : []),
    ...(failed > 0 ? [`${countText(row, "operations.failed", failed, "operation")} failed (${codes.join(", ")})`] : []),
    ...(row.probesUnseen > 0 ? [`${countText(row, "probesUnseen", row.probesUnseen, "probe")} not seen in time`] : []),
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
    ...(isJournalMissing ? ["a datacenter did not report to the end: it was down, or runs a release before 0.3"] : []),
  ];
}

/** The recoveries that a summary shows, the costliest first. Those of regions that a fault did not set back are left out. */
export function notableRecoveries({ recoveries = [] }: Report): readonly Recovery[] {
  return recoveries
    .filter(({ catchUpMs, neededSnapshot, fellBehind }) => catchUpMs !== 0 || neededSnapshot || fellBehind)
    .toSorted((a, b) => Number(b.catchUpMs === null) - Number(a.catchUpMs === null) || b.peakLagMs - a.peakLagMs);
}

/** One line for each of the costliest. */
export function recoveryLines(report: Report): readonly string[] {
  const notable = notableRecoveries(report);
  const lines = notable.slice(0, RECOVERIES_SHOWN_MAX).map((recovery) => {
    const { region, catchUpMs, peakLagMs, peakExposure: risk, neededSnapshot } = recovery;
    const fault = faultTitle(report, recovery);
    const caughtUp =
      catchUpMs === null
        ? `was still behind when the load ended, after ${fault}`
        : catchUpMs === 0
          ? `fell behind during ${fault}, and caught up before it ended`
          : `caught up ${withMargin(recovery, "catchUpMs", catchUpMs, formatMs)} after ${fault}`;
    const size =
      risk === null || risk.bytes === null
        ? ""
        : `, ${withMargin(recovery, "peakExposure.bytes", risk.bytes, formatBytes)}`;
    const atRisk =
      risk === null ? "" : `, at risk ${countText(recovery, "peakExposure.entries", risk.entries)} entries${size}`;
    return `${region} ${caughtUp}: peak lag ${withMargin(recovery, "peakLagMs", peakLagMs, formatMs)}${atRisk}; ${neededSnapshot ? "needed a" : "no"} snapshot`;
  });
  return notable.length > lines.length
    ? [...lines, `and ${notable.length - lines.length} more: see report.html`]
    : lines;
}

export function faultTitle({ faults }: Report, { fault, name }: Recovery): string {
  const { kind = "fault", atMs = 0 } = faults[fault] ?? {};
  return `the ${name ?? kind} at ${formatMoment(atMs)}`;
}

function primarySentence(row: RegionMetrics, report: Report): string {
  const { region, writeMs } = row;
  const datacenters = formatCount(report.durability.datacentersDurableAtAckMin, "datacenter");
  const place = placeOf(region);
  const holds =
    report.failovers.length === 0
      ? `${place} is the primary region: a write costs`
      : `${place} was the initial primary region: a write cost`;
  return `${holds} its clients ${withMargin(row, "writeMs.p50", writeMs.p50, formatMs)} (p50) and is acknowledged once ${datacenters} or more have it on disk.`;
}

/** Where entries came from: after a failover, from more than one place. */
function sourceOf({ failovers, topology }: Report): string {
  return failovers.length === 0 ? placeOf(topology.primaryRegion) : "the primary region";
}

function visibilityOf(row: RegionMetrics, report: Report): string {
  const source = sourceOf(report);
  if (row.timeToVisibleMs !== null) {
    const { p50, p99 } = row.timeToVisibleMs;
    return `A write acknowledged in ${source} became visible in ${placeOf(row.region)} after ${withMargin(row, "timeToVisibleMs.p50", p50, formatMs)} (p50), ${withMargin(row, "timeToVisibleMs.p99", p99, formatMs)} (p99).`;
  }
  return isMeasured(row.replicationLagMs)
    ? `${placeOf(row.region)} runs ${withMargin(row, "replicationLagMs.p50", row.replicationLagMs.p50, formatMs)} (p50) behind ${source}.`
    : "";
}

function stalenessOf(row: RegionMetrics): string {
  const { reads, stale, stalenessMs } = row.staleReads;
  if (reads === 0) {
    return "";
  }
  if (stale === 0 && row.uncertainty !== undefined) {
    return `${stalePercentText(row)} of its eventual reads were stale.`;
  }
  return stale === 0
    ? `None of ${formatCount(reads, "eventual read")} there was stale.`
    : `${stalePercentText(row)} of its eventual reads returned what had already been overwritten, for up to ${withMargin(row, "staleReads.stalenessMs.max", stalenessMs.max, formatMs)}.`;
}

/** One line per outage: its duration, start and breakdown. */
export function outageLine(outage: Outage): string {
  const { region, atMs, rtoMs, detectMs, electMs, firstCommitMs, fault } = outage;
  const cause = ` (${fault === null ? "" : `${fault}, `}seen from ${region})`;
  if (rtoMs === null) {
    return `no write from ${formatMoment(atMs)} until the end${cause}`;
  }
  const parts = [
    ...(detectMs === null ? [] : [`detect ${withMargin(outage, "detectMs", detectMs, formatMs)}`]),
    ...(electMs === null ? [] : [`elect ${withMargin(outage, "electMs", electMs, formatMs)}`]),
    ...(firstCommitMs === null ? [] : [`first commit ${withMargin(outage, "firstCommitMs", firstCommitMs, formatMs)}`]),
  ];
  return `no write for ${withMargin(outage, "rtoMs", rtoMs, formatMs)} from ${formatMoment(atMs)}${cause}${parts.length === 0 ? "" : `: ${parts.join(", ")}`}`;
}

/** One line per failover: where to, and what it cost. */
export function failoverLine(row: FailoverRow): string {
  const { atMs, toRegion, forced, epoch, certificate } = row;
  const what = `${forced ? "forced" : "planned"} to ${toRegion} at ${formatMoment(atMs)}, epoch ${epoch}`;
  if (certificate === null) {
    return `${what}: nothing lost`;
  }
  const { commits, entries, bytes, spanMs } = certificate;
  const span =
    spanMs == null || commits === 0
      ? ""
      : `, written within ${withMargin(row, "certificate.spanMs", spanMs, formatMs)}`;
  const size = bytes === null ? "" : ` (${countText(row, "certificate.bytes", bytes)} bytes)`;
  return commits === null
    ? `${what}: lost the contents of ${countText(row, "certificate.entries", entries)} entries that could not be read from any disk`
    : `${what}: ${countText(row, "certificate.commits", commits, "commit")} certified as lost${size}${span}`;
}

/** One line per group of keys and region: how much of what was read was stale, and how old. */
export function staleGroupLine({ keyPrefix, region, reads, stale, ...group }: StaleGroup): string {
  return `${keyPrefix} read from ${region}: ${stale} of ${formatCount(reads, "read")} stale (${formatPercent(stale, reads)}), p50 ${formatMs(group.stalenessMsP50)}, worst ${formatMs(group.stalenessMsMax)}`;
}

/** One line per workload: what it counted. */
export function workloadLine({ name, kind, region, counts, uncertainty }: WorkloadRow): string {
  const numbers = Object.entries(counts).map(
    ([what, value]) => `${what} ${countText({ uncertainty }, `counts.${what}`, value)}`,
  );
  return `${name} (${kind}, ${region})${numbers.length === 0 ? "" : `: ${numbers.join(", ")}`}`;
}

/** The durability guarantee, and whether it was met. */
export function durabilityLine({ durability, uncertainty }: Report): string {
  const { acknowledged, lost, lostUncertified, datacentersDurableAtAckMin } = durability;
  if (acknowledged === 0) {
    return "no write of a workload or a probe was acknowledged";
  }
  const certified = lost === 0 ? "" : `, ${lostUncertified} of them uncertified`;
  return `${countText({ uncertainty }, "durability.acknowledged", acknowledged, "acknowledged write")}, ${withMargin({ uncertainty }, "durability.lost", lost, String)} lost${certified}; each on disk in at least ${formatCount(datacentersDurableAtAckMin, "datacenter")}`;
}

function countText(row: UncertainRow, name: string, count: number, noun?: string): string {
  const text = withMargin(row, name, count, (value) => value.toLocaleString("en-US"));
  return noun === undefined ? text : `${text} ${noun}${text === "1" ? "" : "s"}`;
}

function rateText(bytesPerSecond: number): string {
  return `${formatBytes(bytesPerSecond)}/s`;
}

function utilizationText(row: UncertainRow & { readonly utilizationPercent?: number | undefined }): string {
  return withMargin(row, "utilizationPercent", row.utilizationPercent ?? 0, (percent) => formatPercent(percent, 100));
}

function nameOf({ from, to, resource }: Saturation): string {
  return resource === undefined ? `${from} → ${to}` : `the ${RESOURCES[resource]} of ${from}`;
}

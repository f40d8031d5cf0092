// The outages of an episode in words.
import { formatList, formatMs, sumOf } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import { placeOf } from "@kvorum/wan";
import type { Bounds } from "./bounds.ts";
import type { Citations } from "./citations.ts";
import { type Episode, periodOfOutage } from "./episodes.ts";
import { OUTAGE_METRICS } from "./metrics.ts";
import { momentText } from "./moments.ts";
import { periodOfAll, periodText } from "./period-text.ts";
import type { Report } from "./report.ts";
import type { Outage } from "./trace-schema.ts";
import { formatPeak, formatRange, isInformative, rangeOf } from "./uncertainty.ts";

export type CitedEpisode = Episode & { readonly cite: Citations };

/** One per region. */
export function outageClauses({ outages, cite }: CitedEpisode, report: Report): readonly string[] {
  return [...Map.groupBy(outages, ({ region }) => region)].map(([region, own]) => {
    // The metrics of outages are those of one region.
    const [name, scope] = report.otherOutages?.some((it) => it.region === region)
      ? ["otherOutages", { region }]
      : ["outages", {}];
    const subject = `writes from ${placeOf(region)} were unavailable`;
    if (own.some(({ unmeasured }) => unmeasured !== undefined)) {
      const lengthMs = cite.number(`${name}.observedMs`, observedMsOf(own), scope);
      const fromMs = cite.number(`${name}.fromMs`, own[0]?.atMs ?? 0, scope);
      return `${subject} for at least ${formatMs(lengthMs)} (first seen at ${momentText(fromMs, report)})`;
    }
    const period = periodText(cite.period(name, periodOfAll(own.map(periodOfOutage)), scope), report);
    const longest = OUTAGE_METRICS["outages.rtoMs"].read(own.filter(({ rtoMs }) => rtoMs !== null));
    if (own.length > 1) {
      const each =
        own.at(-1)?.rtoMs === null || longest === null
          ? ""
          : `, for ${formatPeak(cite.range(`${name}.rtoMs`, longest, scope), formatMs)} each`;
      return `${subject} ${cite.number(`${name}.count`, own.length, scope)} times ${period}${each}`;
    }
    return `${subject} ${longest === null ? "" : `for ${formatRange(cite.range(`${name}.rtoMs`, longest, scope), formatMs)}, `}${period}`;
  });
}

/** The least total length of these outages. One that was still observed when the load ended has no length, and adds nothing. */
function observedMsOf(outages: readonly Outage[]): number {
  return sumOf(outages.map(lengthOf), ({ low }) => (low === Infinity ? 0 : low));
}

function lengthOf(outage: Outage): Bounds {
  return rangeOf(outage, "rtoMs", outage.rtoMs ?? Infinity);
}

/** Its length, or its lower bound if the region wrote too rarely; null if it lasted until the end. */
export function outageLengthText(outage: Outage): string | null {
  const length = lengthOf(outage);
  if (outage.unmeasured !== undefined) {
    return `at least ${formatMs(length.low)}`;
  }
  return outage.rtoMs === null ? null : formatRange(length, formatMs);
}

/** Why a region has no exact outage, or after a forced failover none at all. */
export function unobservedClauses(
  { outages, forcedFailovers }: Episode,
  { topology, writingRegions }: Report,
): readonly string[] {
  const placesOf = (rows: readonly { readonly region: string }[]): string =>
    formatList([...new Set(rows.map(({ region }) => placeOf(region)))]);
  const quiet = outages.filter(({ unmeasured }) => unmeasured !== undefined);
  const idle = topology.regions.filter(({ region }) => writingRegions?.includes(region) === false);
  return [
    ...(quiet.length === 0 ? [] : [`${placesOf(quiet)} wrote too rarely for exact times`]),
    ...(idle.length === 0 || forcedFailovers.length === 0 ? [] : [`${placesOf(idle)} had no writers`]),
  ];
}

/** The shortest outage that is explained, in ms. A shorter one has no stages worth naming, and too few reads to tell whether they waited. */
const EXPLAINED_OUTAGE_MS_MIN = 1_000;

/** The stages of a single outage, and which reads waited with the writes. Empty if writes were lost, which matters more. */
export function readClauses({ outages, failures, losses, cite }: CitedEpisode, report: Report): readonly string[] {
  const [outage] = outages;
  if (outage?.rtoMs == null || outage.rtoMs < EXPLAINED_OUTAGE_MS_MIN || outages.length > 1 || losses.length > 0) {
    return [];
  }
  const detectMs = outage.detectMs ? rangeOf(outage, "detectMs", outage.detectMs) : null;
  const detect =
    detectMs !== null && isInformative(detectMs)
      ? [`an election began after ${formatRange(cite.range("outages.detectMs", detectMs), formatMs)}`]
      : [];
  const [strong, eventual] = (["strongReadMsP99", "eventualReadMsP99"] as const).map((it) =>
    wereDelayed(it, outage, report),
  );
  const kinds = (wanted: boolean): string =>
    formatList([...(strong === wanted ? ["strong"] : []), ...(eventual === wanted ? ["eventual"] : [])]);
  const reads = [
    ...(kinds(true) === "" ? [] : [`${kinds(true)} reads waited too`]),
    ...(kinds(false) === "" ? [] : [`${kinds(false)} reads did not${kinds(true) === "" ? " wait" : ""}`]),
  ];
  return [...detect, ...(reads.length === 0 || failures.length > 0 ? [] : [reads.join(", but ")])];
}

/** A bucket's p99 shows an outage that covers this share of it. */
const BUCKET_SHARE_MIN = 0.1;
/** Reads waited if their p99 rose by this share of the outage. */
const DELAY_SHARE_MIN = 0.25;

/** Null if no such read was due during the outage, or the series is too coarse to tell. */
function wereDelayed(
  field: "strongReadMsP99" | "eventualReadMsP99",
  { atMs, rtoMs }: Outage,
  { series }: Report,
): boolean | null {
  const durationMs = rtoMs ?? 0;
  const risesMs = series.clients.flatMap(({ points }) => {
    const usualMs = medianOf(points.flatMap((point) => point[field] ?? [])) ?? 0;
    return points
      .filter((point) => point.atMs + series.bucketMs > atMs && point.atMs < atMs + durationMs / 2)
      .flatMap((point) => (point[field] === null ? [] : point[field] - usualMs));
  });
  return risesMs.length === 0 || durationMs < BUCKET_SHARE_MIN * series.bucketMs
    ? null
    : Math.max(...risesMs) >= DELAY_SHARE_MIN * durationMs;
}

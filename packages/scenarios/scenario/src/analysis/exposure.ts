// A region's exposure: what is committed and on none of its disks. The smallest exposure of all regions is the data at risk.
import type { Region } from "@kvorum/base";
import { type ExposurePoint, SAMPLE_MS_SIM, type Series } from "@kvorum/report";
import { WorstPoints } from "../recording/worst-points.ts";
import { intervalIn, type RunPlan } from "../run-plan.ts";
import type { RunRecord } from "./run-record.ts";

type Exposure = Omit<ExposurePoint, "atMs">;

/** A sample at a phase's end is taken this much earlier, in ms, so that it belongs to that phase. */
const BEFORE_END_MS = 0.001;

/** Per region, during the load and while it was not the primary. */
export function exposureSeriesOf(record: RunRecord, plan: RunPlan): Series["exposure"] {
  const { originAtMs, loadEndMs } = record;
  const everyMs = intervalIn(plan, SAMPLE_MS_SIM);
  const ticks = Array.from({ length: (loadEndMs - originAtMs) / everyMs + 1 }, (_, i) => i * everyMs);
  const phaseEnds = plan.phases.map(({ fromMs, durationMs }) => fromMs + durationMs - BEFORE_END_MS);
  const times = [...ticks, ...phaseEnds].map((ms) => originAtMs + ms).filter((atMs) => atMs <= loadEndMs);
  return [...new Set(record.replicas.map(({ region }) => region))].flatMap((region) => {
    const series = new WorstPoints<ExposurePoint>(plan, (a, b) => ({
      ...a,
      ...worseOf(a, b),
    }));
    for (const atMs of [...times, ...peakTimesOf(record, region, originAtMs, loadEndMs)].sort((a, b) => a - b)) {
      const exposure = exposureBefore(record, region, atMs);
      if (exposure !== null) {
        series.note({ ...exposure, atMs: Math.round(1e6 * (atMs - originAtMs)) / 1e6 });
      }
    }
    return series.points.length === 0 ? [] : { region, points: series.points };
  });
}

/** The highest exposure of the region in a period. Null if the region was the primary throughout. */
export function peakExposureOf(record: RunRecord, region: Region, fromMs: number, toMs: number): Exposure | null {
  const samples = peakTimesOf(record, region, fromMs, toMs).flatMap(
    (atMs) => exposureBefore(record, region, atMs) ?? [],
  );
  return samples.length === 0 ? null : samples.reduce(worseOf);
}

/** To a microsecond, like the histograms. */
export function roundMs(durationMs: number): number {
  return Math.round(1e3 * durationMs) / 1e3;
}

/** Exposure falls only at a flush, and when the region becomes the primary with an epoch that abandons what it lacks. */
function peakTimesOf(
  { replicas, history }: RunRecord,
  region: Region,
  fromMs: number,
  toMs: number,
): readonly number[] {
  const own = replicas.filter((replica) => replica.region === region);
  const flushes = own.flatMap((replica) => replica.stepsBetween("flushed", fromMs, toMs).map(({ atMs }) => atMs));
  return [...flushes, ...history.epochStartsMs.filter((atMs) => fromMs < atMs && atMs < toMs), toMs];
}

function exposureBefore({ history, replicas }: RunRecord, region: Region, atMs: number): Exposure | null {
  if (history.primaryRegionAt(atMs) === region) {
    return null;
  }
  return replicas
    .filter((replica) => replica.region === region)
    .map((replica): Exposure => {
      const position = replica.positionBefore("flushed", atMs);
      const { entries, bytes, ageMs } = history.backlogOf(position, atMs);
      // An emptied disk also lacks what was committed before the run.
      const earlier = history.base.index - position.index;
      return earlier > 0
        ? { entries: entries + earlier, bytes: null, ageMs: null }
        : { entries, bytes, ageMs: roundMs(ageMs) };
    })
    .reduce((a, b) => (b.entries < a.entries ? b : a));
}

/** An unknown value may be the larger. */
function worseOf(a: Exposure, b: Exposure): Exposure {
  const larger = (one: number | null, other: number | null): number | null =>
    one === null || other === null ? null : Math.max(one, other);
  return { entries: Math.max(a.entries, b.entries), bytes: larger(a.bytes, b.bytes), ageMs: larger(a.ageMs, b.ageMs) };
}

// Decides which windows stand for each part of the skipped time: those of its period that have the same replicas behind, no busy queue
// that the part lacks, and the nearest load on either side of its own. Among windows with equal loads, the nearest in time are taken.

import { sumOf } from "@kvorum/base";
import { LOAD_DISTANCE_MAX } from "../load/limits.ts";
import { distanceBetween, findNearest, shareAt } from "../load/load-levels.ts";
import {
  divide,
  type Gap,
  type Interval,
  type Load,
  type LoadPart,
  lengthMsOf,
  overlapping,
  type SteadyWindow,
  type Window,
} from "../load/sample.ts";

/** Skipped time, and the windows from which it is estimated. */
export interface MatchedPart extends Interval {
  /** The window with the nearest load. */
  readonly near: Window;
  /** The window that `near` is compared with. It is `near` itself if the period has no other. */
  readonly far: Window;
  /** The share of the part's traffic that `far` stands for: linear interpolation between the two loads. */
  readonly farShare: number;
  /** The share of the difference between the two windows that counts as error: 0 at the load of `near`, 1 halfway between them. */
  readonly errorShare: number;
  /** Stands for a kind of operation that both windows lack. */
  readonly fallback: Window;
  /** Whether `near` has about its load, and the same replicas behind. */
  readonly isAlike: boolean;
  /** Whether operations have a cause to fail in it. */
  readonly isAtRisk: boolean;
}

interface MatchOptions {
  /** For each replica, whether it is behind at that time. */
  readonly behindAt: (atMs: number) => readonly boolean[];
  /** For each replica, whether it still drains a simulated backlog in the window, although the real one ended in a gap. */
  readonly drainingIn: (window: Window) => readonly boolean[];
  /** For each link, CPU and disk, the time in which the queue model runs: ascending and disjoint. */
  readonly busyTimes: readonly (readonly Interval[])[];
  readonly isAtRisk: (gap: Gap) => boolean;
}

type Candidate = Pick<SteadyWindow, "blocks" | "load">;

/** A backlog can begin or end at a constant load too, so a gap is divided into at least this many parts. */
const GAP_PARTS_MIN = 32;

/** @returns the parts of all gaps, in the order of time */
export function matchWindows(
  { gaps, windows }: { readonly gaps: readonly Gap[]; readonly windows: readonly SteadyWindow[] },
  { behindAt, drainingIn, busyTimes, isAtRisk }: MatchOptions,
): readonly MatchedPart[] {
  const busyIn = (interval: Interval): readonly number[] =>
    busyTimes.flatMap((times, queue) => (overlapping(times, interval).length > 0 ? queue : []));
  const byPeriod = Map.groupBy(
    windows.map((window) => {
      const draining = drainingIn(window.blocks);
      const behind = behindAt(middleMsOf(window)).map((isBehind, i) => isBehind || draining[i] === true);
      const isOverloaded = window.blocks.some((block) => block.isOverloaded);
      return { ...window, state: behind.join(), busy: busyIn(window), isOverloaded };
    }),
    ({ period }) => period,
  );
  const fallbacks = new Map<string, Window>();
  return gaps.flatMap((gap) => {
    const isGapAtRisk = isAtRisk(gap);
    const msFromGap = (window: Interval): number => Math.max(gap.fromMs - window.toMs, window.fromMs - gap.toMs);
    // An overload can outlast its cause, so its windows say nothing about earlier gaps with the same load.
    const usable = (byPeriod.get(gap.period) ?? []).filter(
      (it) => !it.isOverloaded || it.fromMs < gap.toMs || it.blocks === gap.windows[1],
    );
    // Of several candidates with the same load, findNearest takes the last.
    const candidates = usable.toSorted((a, b) => msFromGap(b) - msFromGap(a));
    const byState = Map.groupBy(candidates, ({ state }) => state);
    return gap.parts
      .flatMap((part) => divide(part, lengthMsOf(gap) / GAP_PARTS_MIN))
      .flatMap((part) => cutAtEdges(part, busyTimes))
      .map((part) => {
        const behind = behindAt(middleMsOf(part));
        const busy = busyIn(part);
        const sameState = byState.get(behind.join()) ?? candidates;
        const noBusier = sameState.filter((window) => window.busy.every((queue) => busy.includes(queue)));
        const similar = noBusier.length > 0 ? noBusier : sameState;
        const near = findNearest(similar, part.load);
        const key = `${gap.period} ${behind} ${busy} ${near?.isOverloaded}`;
        const fallback = fallbacks.getOrInsertComputed(key, () =>
          similar.flatMap((it) => (it.isOverloaded === near?.isOverloaded ? it.blocks : [])),
        );
        return {
          fromMs: part.fromMs,
          toMs: part.toMs,
          ...interpolate(part.load, similar, candidates),
          fallback,
          isAlike: near?.state === behind.join() && distanceBetween(near.load, part.load) <= LOAD_DISTANCE_MAX,
          isAtRisk: isGapAtRisk || behind.includes(true),
        };
      });
  });
}

/** Divides a part so that each queue is busy in all of a piece or in none of it. */
function cutAtEdges(part: LoadPart, busyTimes: MatchOptions["busyTimes"]): readonly LoadPart[] {
  const edgesMs = busyTimes
    .flatMap((times) => overlapping(times, part).flatMap(({ fromMs, toMs }) => [fromMs, toMs]))
    .filter((atMs) => part.fromMs < atMs && atMs < part.toMs);
  const startsMs = [...new Set([part.fromMs, ...edgesMs])].sort((a, b) => a - b);
  return startsMs.map((fromMs, i) => ({ fromMs, toMs: startsMs[i + 1] ?? part.toMs, load: part.load }));
}

/** @param similar the candidates that may stand for the load; the others can only show how large the error may be */
function interpolate(
  load: Load,
  similar: readonly Candidate[],
  all: readonly Candidate[],
): Pick<MatchedPart, "near" | "far" | "farShare" | "errorShare"> {
  const near = findNearest(similar, load) ?? { blocks: [], load };
  const isOpposite = (other: Candidate): boolean =>
    other !== near &&
    sumOf([...load.entries()], ([i, share]) => (shareAt(near.load, i) - share) * (shareAt(other.load, i) - share)) <= 0;
  const opposite = findNearest(similar.filter(isOpposite), load);
  const nearDistance = distanceBetween(near.load, load);
  if (opposite !== undefined) {
    const farDistance = distanceBetween(opposite.load, load);
    const farShare = farDistance === 0 ? 0.5 : nearDistance / (nearDistance + farDistance);
    return { near: near.blocks, far: opposite.blocks, farShare, errorShare: 2 * farShare };
  }
  // The load is beyond those of all similar windows. Results are not extrapolated, but their slope gives the error.
  const others = all.filter((other) => other !== near);
  const far = findNearest(others, load) ?? near;
  const errorShare = nearDistance && Math.min(1, (2 * nearDistance) / distanceBetween(near.load, far.load));
  return { near: near.blocks, far: far.blocks, farShare: 0, errorShare };
}

function middleMsOf({ fromMs, toMs }: Interval): number {
  return (fromMs + toMs) / 2;
}

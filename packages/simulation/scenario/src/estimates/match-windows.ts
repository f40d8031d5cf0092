// Decides which windows stand for each part of the skipped time: those of its period that have the same replicas behind, and the
// nearest load on either side of its own. Among windows with equal loads, the nearest in time are taken.
import { sumOf } from "@kvorum/base";
import { distanceBetween, findNearest } from "../sampling/load-levels.ts";
import {
  divide,
  type Gap,
  type Interval,
  type Load,
  lengthMsOf,
  type SteadyWindow,
  similarWindowOf,
  type Window,
} from "../sampling/sample.ts";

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
  /** Whether operations have a cause to fail in it. */
  readonly isAtRisk: boolean;
}

interface MatchOptions {
  /** For each replica, whether it is behind at that time. */
  readonly behindAt: (atMs: number) => readonly boolean[];
  readonly isAtRisk: (gap: Gap) => boolean;
}

type Candidate = Pick<SteadyWindow, "blocks" | "load">;

/** A backlog can begin or end at a constant load too, so a gap is divided into at least this many parts. */
const GAP_PARTS_MIN = 32;

/** @returns the parts of all gaps, in the order of time */
export function matchWindows(
  { gaps, windows }: { readonly gaps: readonly Gap[]; readonly windows: readonly SteadyWindow[] },
  { behindAt, isAtRisk }: MatchOptions,
): readonly MatchedPart[] {
  const stateIn = (interval: Interval): string => behindAt(middleMsOf(interval)).join();
  const byPeriod = Map.groupBy(
    windows.map((window) => ({ ...window, state: stateIn(window) })),
    ({ period }) => period,
  );
  const fallbacks = new Map<string, Window>();
  return gaps.flatMap((gap) => {
    const conditions = `${gap.period} ${gap.isDegraded}`;
    const fallback = fallbacks.get(conditions) ?? similarWindowOf(gaps, gap);
    fallbacks.set(conditions, fallback);
    const isGapAtRisk = isAtRisk(gap);
    const msFromGap = (window: Interval): number => Math.max(gap.fromMs - window.toMs, window.fromMs - gap.toMs);
    // Of several candidates with the same load, findNearest takes the last.
    const candidates = (byPeriod.get(gap.period) ?? []).toSorted((a, b) => msFromGap(b) - msFromGap(a));
    const byState = Map.groupBy(candidates, ({ state }) => state);
    return gap.parts
      .flatMap((part) => divide(part, lengthMsOf(gap) / GAP_PARTS_MIN))
      .map((part) => ({
        fromMs: part.fromMs,
        toMs: part.toMs,
        ...interpolate(part.load, byState.get(stateIn(part)) ?? candidates, candidates),
        fallback,
        isAtRisk: isGapAtRisk || behindAt(middleMsOf(part)).includes(true),
      }));
  });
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
    sumOf([...load.entries()], ([i, share]) => ((near.load[i] ?? 0) - share) * ((other.load[i] ?? 0) - share)) <= 0;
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

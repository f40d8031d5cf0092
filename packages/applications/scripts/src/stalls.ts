// Finds the samples that a play did not take because it was waiting for a slow call (coordinated omission). A loop that awaits each
// call meets a stall of a second only once, while users would have met it at their full rate. The missing samples are estimated from
// the play's usual pace. They never enter a metric: they only tell which verdicts cannot be trusted.

import { countBefore } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import type { Omission } from "@kvorum/scenario/internals";
import { STALL } from "@kvorum/scenario/internals";
import type { Call } from "@kvorum/script-host";

interface Sample {
  readonly fromMs: number;
  readonly toMs: number;
  readonly hasFailed: boolean;
}

interface Series extends Pick<Omission, "region" | "kind"> {
  readonly samples: Sample[];
  readonly isMeasured: boolean;
}

export class Stalls {
  readonly #series = new Map<string, Series>();

  add({ region, kind, intendedAtMs, endedAtMs, code, isMeasured = false }: Call): void {
    const key = `${region} ${kind} ${isMeasured}`;
    const series = this.#series.getOrInsertComputed(key, () => ({ region, kind, isMeasured, samples: [] }));
    series.samples.push({ fromMs: intendedAtMs, toMs: endedAtMs, hasFailed: code !== null });
  }

  /**
   * A loop may wait for a write in one region before it reads in another, so any stall can delay any series.
   * @param endAtMs when the last phase ended
   */
  omissions(endAtMs: number): readonly Omission[] {
    const all = [...this.#series.values()];
    const stalls = all.flatMap(({ samples }) => stallsAmong(samples)).sort((a, b) => a.toMs - b.toMs);
    const reported = all.filter(
      ({ region, kind, isMeasured }) => isMeasured || !this.#series.has(`${region} ${kind} true`),
    );
    return stalls.length === 0 ? [] : reported.flatMap((series) => omissionsOf(series, stalls, endAtMs));
  }
}

function stallsAmong(samples: readonly Sample[]): readonly Sample[] {
  const durationOf = ({ fromMs, toMs }: Sample): number => toMs - fromMs;
  const usualMs = medianOf(samples.filter(({ hasFailed }) => !hasFailed).map(durationOf)) ?? 0;
  return samples.filter((it) => durationOf(it) >= Math.max(STALL.factorMin * usualMs, usualMs + STALL.addedMsMin));
}

function isAtOrBeforeMidpoint(atMs: number, { fromMs, toMs }: Sample): boolean {
  return atMs - fromMs <= toMs - atMs;
}

/** @param stalls ascending by their end */
function omissionsOf(
  { region, kind, samples }: Series,
  stalls: readonly Sample[],
  endAtMs: number,
): readonly Omission[] {
  const starts = samples.map(({ fromMs }) => fromMs).sort((a, b) => a - b);
  const endedBy = (atMs: number): number => countBefore(stalls, ({ toMs }) => toMs <= atMs);
  const gaps = starts.map((fromMs, i) => {
    const toMs = starts[i + 1] ?? Infinity;
    // The series started nothing during most of such a stall, and continued only after its end.
    const awaited = stalls.slice(endedBy(fromMs), endedBy(toMs)).filter((stall) => isAtOrBeforeMidpoint(fromMs, stall));
    return { fromMs, toMs, awaited };
  });
  const usual = gaps.filter(({ awaited, toMs }) => awaited.length === 0 && toMs < Infinity);
  const everyMs = paceOf(usual.map(({ fromMs, toMs }) => toMs - fromMs));
  const slackMs = STALL.pacesMin * everyMs;
  return gaps.flatMap((gap) => {
    // A series that had paused before the stall began was not held up by it.
    const stall = gap.awaited.findLast(({ fromMs }) => fromMs - gap.fromMs <= slackMs);
    if (stall === undefined) {
      return [];
    }
    const fromMs = Math.max(gap.fromMs, stall.fromMs);
    const toMs = gap.toMs < Infinity ? stall.toMs : Math.min(stall.toMs, endAtMs);
    return toMs - fromMs >= slackMs ? { region, kind, fromMs, toMs, everyMs, hasFailed: stall.hasFailed } : [];
  });
}

/** The mean gap, since calls may start in bursts, without the longest one, which may be a pause after the set-up. Infinite if unknown. */
function paceOf(gapsMs: readonly number[]): number {
  const others = gapsMs.toSorted((a, b) => a - b).slice(0, gapsMs.length > 2 ? -1 : undefined);
  const totalMs = others.reduce((sum, gapMs) => sum + gapMs, 0);
  return totalMs === 0 ? Infinity : Math.max(STALL.paceMsMin, totalMs / others.length);
}

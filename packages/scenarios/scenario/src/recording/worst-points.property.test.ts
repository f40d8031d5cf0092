import { SAMPLE_MS_SIM } from "@kvorum/report";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SERIES_POINTS_MAX } from "../limits.ts";
import { planRun, type RunPlan } from "../run-plan.ts";
import { WorstPoints } from "./worst-points.ts";

interface Look {
  readonly atMs: number;
  readonly lag: number;
}

function planOf(...durationsMs: readonly number[]): RunPlan {
  const phases = durationsMs.map(
    (durationMs, i) => ({ name: `${i}`, kind: "measure", durationMs, load: 1, recorded: true }) as const,
  );
  return planRun({ phases });
}

function seriesOf(plan: RunPlan, looks: readonly Look[]): readonly Look[] {
  const series = new WorstPoints<Look>(plan, (a, b) => ({ atMs: a.atMs, lag: Math.max(a.lag, b.lag) }));
  for (const look of looks) {
    series.note(look);
  }
  return series.points;
}

function looksOf(durationMs: number, lagAt: (look: number) => number): readonly Look[] {
  return Array.from({ length: durationMs / SAMPLE_MS_SIM }, (_, i) => ({ atMs: i * SAMPLE_MS_SIM, lag: lagAt(i) }));
}

test("worst points: a run of an hour has no more of them than one of a minute, and neither has one that outlasts its plan", () => {
  const ofAMinute = seriesOf(
    planOf(60_000),
    looksOf(60_000, () => 1),
  );
  const ofAnHour = seriesOf(
    planOf(3_600_000),
    looksOf(3_600_000, () => 1),
  );
  const ofAnHourTooLong = seriesOf(
    planOf(1_000),
    looksOf(3_600_000, () => 1),
  );
  expect(ofAMinute.length).toBeGreaterThan(SERIES_POINTS_MAX / 4);
  for (const points of [ofAMinute, ofAnHour, ofAnHourTooLong]) {
    expect(points.length).toBeLessThanOrEqual(SERIES_POINTS_MAX);
  }
});

test("worst points: the maximum of the run and of every phase is the maximum of its samples", async () => {
  const phaseMs = fc.integer({ min: 1, max: 300 }).map((tenths) => tenths * 130);
  await fc.assert(
    fc.property(fc.array(phaseMs, { minLength: 1, maxLength: 16 }), fc.integer(), (durationsMs, salt) => {
      const plan = planOf(...durationsMs);
      const looks = looksOf(Math.ceil((plan.totalMs + 900) / SAMPLE_MS_SIM) * SAMPLE_MS_SIM, (i) =>
        Math.abs(Math.imul(i + 1, salt | 1) % 10_007),
      );
      const points = seriesOf(plan, looks);
      expect(points.length).toBeLessThanOrEqual(SERIES_POINTS_MAX);
      for (const { fromMs, durationMs } of [...plan.phases, { fromMs: 0, durationMs: Number.POSITIVE_INFINITY }]) {
        const largestIn = (of: readonly Look[]): number =>
          of.reduce(
            (most, { atMs, lag }) => (atMs >= fromMs && atMs < fromMs + durationMs ? Math.max(most, lag) : most),
            0,
          );
        expect(largestIn(points)).toBe(largestIn(looks));
      }
    }),
    { numRuns: 50 },
  );
});

import { createPrng } from "@kvorum/base";
import { intersectionOf, unionOf } from "@kvorum/scenario/internals";
import { expect, test } from "vitest";
import { isBusy, type QueueLoad, repeatQueue } from "./queue-model.ts";
import { abandonedShareOf, drawRetriesMs, rejectedShareOf } from "./retry-model.ts";

/** Consecutive loads of Poisson jobs that each take `jobMs`. Work is in ms. */
function loadsOf(jobMs: number, parts: readonly (readonly [durationMs: number, utilization: number])[]): QueueLoad[] {
  let toMs = 0;
  return parts.map(([durationMs, utilization]) => {
    toMs += durationMs;
    const work = utilization * durationMs;
    const flow = { fromMs: toMs - durationMs, toMs, work, variance: work * jobMs, capacity: durationMs };
    return { ...flow, error: 0, isRequired: isBusy(flow) };
  });
}

const repeat = (loads: readonly QueueLoad[]) => repeatQueue(loads, createPrng(1));
const meanOf = (values: readonly number[]): number => values.reduce((a, b) => a + b) / values.length;

function expectWithin(share: number, found: number | undefined, expected: number): void {
  expect(Math.abs(Number(found) / expected - 1), `${found} for ${expected}`).toBeLessThan(share);
}

test.for([
  { jobMs: 60, utilization: 0.8 },
  { jobMs: 0.2, utilization: 0.98 },
])("queue model: jobs of $jobMs ms at $utilization wait as in an M/D/1 queue", ({ jobMs, utilization }) => {
  const steps = repeat(loadsOf(jobMs, [[400_000, utilization]]));
  const waitsMs = steps.flatMap(({ backlogs }) => [...backlogs]).sort((a, b) => a - b);
  // Pollaczek and Khinchine's formula.
  expectWithin(0.05, meanOf(waitsMs), (utilization * jobMs) / (2 * (1 - utilization)));
  expectWithin(0.01, meanOf(steps.flatMap(({ busyShares }) => [...busyShares])), utilization);
  // The tail falls as exp(−θx) for x jobs, where θ solves ρ (exp θ − 1) = θ.
  let theta = 1;
  for (let i = 0; i < 10_000; i++) {
    theta = Math.log(1 + theta / utilization);
  }
  const [p90 = 0, p99 = 0] = [0.9, 0.99].map((share) => waitsMs[Math.floor(share * waitsMs.length)]);
  expectWithin(0.1, p99 - p90, (jobMs * Math.log(10)) / theta);
});

test("queue model: an overload grows and drains as a fluid, and repetitions differ as Poisson counts do", () => {
  const quiet = Array.from({ length: 30 }, () => [10_000, 0.5] as const);
  const steps = repeat(loadsOf(1, [[10_000, 0.5], [100_000, 1.5], ...quiet]));
  const peaks = [...(steps.find(({ fromMs }) => fromMs === 110_000)?.backlogs ?? [])];
  expectWithin(0.01, meanOf(peaks), 50_000);
  expectWithin(0.3, Math.sqrt(meanOf(peaks.map((it) => (it - 50_000) ** 2))), Math.sqrt(150_000));
  expectWithin(0.01, steps.find(({ fromMs, troughs }) => fromMs > 110_000 && troughs[0] === 0)?.toMs, 210_000);
  // The model runs only while a queue can form or remains.
  expect(unionOf(steps)).toEqual([{ fromMs: 10_000, toMs: 220_000 }]);
});

test("queue model: the repetitions span a systematic error", () => {
  const loads = loadsOf(0, [[10_000, 2]]).map((load) => ({ ...load, error: 1_000 }));
  const peaks = repeat(loads).at(-1)?.peaks ?? [];
  expect([Math.min(...peaks), Math.max(...peaks)].map(Math.round)).toEqual([9_000, 11_000]);
});

test("queue model: timeouts hold a backlog where the excess is dropped, and a bound holds it lower", () => {
  const lastBacklogWith = (backlogMax: number): number => {
    const bound = { backlogMax, droppedShareAt: (backlog: number) => Math.min(1, backlog / 10_000) };
    const steps = repeat(loadsOf(1, [[100_000, 1.25]]).map((load) => ({ ...load, bound })));
    return meanOf([...(steps.at(-1)?.backlogs ?? [])]);
  };
  // A fifth of the work is too much.
  expectWithin(0.03, lastBacklogWith(Infinity), 2_000);
  expectWithin(0.03, lastBacklogWith(1_000), 1_000);
});

test("retry model: drawn retries take the time and fail as often as Little's law was solved for", () => {
  const random = createPrng(1);
  const waitsMs = Array.from({ length: 20_000 }, () => drawRetriesMs(rejectedShareOf(2_000), random));
  expectWithin(0.03, meanOf(waitsMs.map((ms) => Math.min(ms, 5_000))), 2_000);
  expectWithin(0.08, meanOf(waitsMs.map((ms) => Number(ms === Infinity))), abandonedShareOf(2_000));
  expect([abandonedShareOf(0), abandonedShareOf(6_000)]).toEqual([0, 1]);
});

test("intervals: a union joins those that touch, and an intersection omits them", () => {
  const of = (...pairs: readonly (readonly [number, number])[]) => pairs.map(([fromMs, toMs]) => ({ fromMs, toMs }));
  expect(unionOf(of([5, 6], [0, 2], [2, 3]))).toEqual(of([0, 3], [5, 6]));
  expect(intersectionOf(of([0, 3], [5, 9]), of([2, 5], [6, 7]))).toEqual(of([2, 3], [6, 7]));
});

import { createPrng } from "@kvorum/base";
import { expect, test } from "vitest";
import type { LogPoint } from "../load/sample.ts";
import { BacklogCurves, type ForwardedReads } from "./backlog-curves.ts";
import { largestRiseOf } from "./resource-use.ts";

const HOUR_MS = 3_600_000;
const LINK = { source: "west-a", target: "east-a", bytesPerMs: 1_000, otherShare: 0 } as NonNullable<
  LogPoint["replicas"][number]["limitedBy"]
>;

/** The rise in an hour of even writes, behind a link that begins with a backlog of 30 minutes. Its steps last 720 ms. */
function riseAt(writtenBytesPerMs: number, forwarded: ForwardedReads[] = []): number | undefined {
  const points = [0, HOUR_MS].map((atMs): LogPoint => {
    const [bytes, entries] = [writtenBytesPerMs * atMs, (writtenBytesPerMs * atMs) / 100];
    const replica = {
      bytes: (LINK.bytesPerMs * HOUR_MS) / 2,
      capacityBytes: LINK.bytesPerMs * atMs,
      errorBytes: 0,
      delayMs: 0,
      isLate: true,
      isConnected: true,
      isCalculated: true,
      needsSnapshot: false,
      limitedBy: LINK,
      role: "learner",
      freshnessAgeMs: null,
    };
    const growth = { durationMs: atMs, bytes, errorBytes: 0, variance: 0, entries, writes: entries };
    return { atMs, bytes, entries, writes: entries, writtenBytesPerMs, growth, isSteady: true, replicas: [replica] };
  });
  const steps = new BacklogCurves(points, {
    abandoned: [],
    forwardedBy: () => forwarded,
    random: createPrng(1, "test"),
  }).stepsIn(0, { fromMs: 0, toMs: HOUR_MS });
  return largestRiseOf(steps, 0)?.bytes;
}

test("saturation: a backlog that drains is no rise, and one that grows is", () => {
  expect(riseAt(100)).toBeUndefined();
  expect(Number(riseAt(1_100)) / (100 * HOUR_MS)).toBeCloseTo(1);
});

test("saturation: a burst of a few entries is no rise, although its last step has no entry", () => {
  const stepOf = (i: number, entries: number, bytes: number) => ({
    fromMs: 250 * i,
    toMs: 250 * (i + 1),
    load: { work: 200_000 * entries, entries, state: { limitedBy: LINK } },
    backlogs: [bytes],
    troughs: [bytes],
    peaks: [bytes + 200_000 * entries],
  });
  expect(largestRiseOf([stepOf(0, 4, 0), stepOf(1, 0, 550_000)] as never, 0)).toBeNull();
});

test("saturation: bounded reads add to a backlog only if it exceeds their bound", () => {
  const riseWith = (maxStalenessMs: number) =>
    Number(riseAt(1_100, [{ maxStalenessMs, bytesIn: ({ fromMs, toMs }) => 50 * (toMs - fromMs) }])) / HOUR_MS;
  expect(riseWith(60_000)).toBeCloseTo(150, 0);
  expect(riseWith(2 * HOUR_MS)).toBeCloseTo(100, 0);
});

import { createInstantMs, createLogIndex } from "@kvorum/base";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { UNLIMITED_CAPACITY } from "../ports/disk-capacity.ts";
import { type CompactionView, nextCompaction } from "./compaction.ts";

const OPTIONS = { logKeptBytesMax: 800, checkpointIntervalMsMin: 5000 };
const at = createLogIndex;

/** A log of one-byte entries 1..lastIndex, all applied and checkpointed, with no receivers. */
function view(lastIndex: number, changes: Partial<CompactionView> = {}): CompactionView {
  return {
    firstIndex: at(1),
    lastIndex: at(lastIndex),
    sizeBytes: lastIndex,
    stateBytes: 0,
    disk: UNLIMITED_CAPACITY,
    appliedIndex: at(lastIndex),
    checkpointIndex: at(lastIndex),
    checkpointAtMs: createInstantMs(0),
    acknowledged: () => [],
    now: createInstantMs(10_000),
    ...changes,
  };
}

test("nextCompaction: a log within half of its bound is not compacted", () => {
  expect(nextCompaction(view(400), OPTIONS)).toEqual({ kind: "none" });
});

test("nextCompaction: a log past half of its bound is compacted to a quarter", () => {
  expect(nextCompaction(view(500), OPTIONS)).toEqual({ kind: "compact", through: 300 });
});

test("nextCompaction: entries that a receiver needs are retained while the bound allows", () => {
  expect(nextCompaction(view(500, { acknowledged: () => [at(450), at(200)] }), OPTIONS)).toEqual({
    kind: "compact",
    through: 200,
  });
  expect(nextCompaction(view(800, { acknowledged: () => [at(50)] }), OPTIONS)).toEqual({ kind: "none" });
});

test("nextCompaction: past the bound, as few slow receivers as possible lose their entries", () => {
  const slow = [at(0), at(150), at(700)];
  expect(nextCompaction(view(801, { acknowledged: () => slow }), OPTIONS)).toEqual({ kind: "compact", through: 150 });
});

test("nextCompaction: unapplied entries are never dropped, and small gains are skipped", () => {
  expect(nextCompaction(view(500, { appliedIndex: at(250), checkpointIndex: at(250) }), OPTIONS)).toEqual({
    kind: "compact",
    through: 250,
  });
  expect(nextCompaction(view(500, { appliedIndex: at(90), checkpointIndex: at(90) }), OPTIONS)).toEqual({
    kind: "none",
  });
});

test("nextCompaction: takes a checkpoint first if the last one is too old, rate-limited", () => {
  const uncovered = { checkpointIndex: at(50) };
  expect(nextCompaction(view(500, uncovered), OPTIONS)).toEqual({ kind: "checkpoint", through: 300 });
  const recent = { ...uncovered, checkpointAtMs: createInstantMs(9000) };
  expect(nextCompaction(view(500, recent), OPTIONS)).toEqual({ kind: "none" });
  expect(nextCompaction(view(801, recent), OPTIONS)).toEqual({ kind: "checkpoint", through: 601 });
});

test("nextCompaction: one checkpoint serves two compactions of a growing log", () => {
  const steps: string[] = [];
  let [first, checkpoint] = [1, 0];
  for (let last = 1; last <= 1500; last++) {
    const size = last - first + 1;
    const marks = { firstIndex: at(first), sizeBytes: size, checkpointIndex: at(checkpoint) };
    const step = nextCompaction(view(last, marks), OPTIONS);
    if (step.kind !== "none") {
      steps.push(step.kind);
      checkpoint = step.kind === "checkpoint" ? last : checkpoint;
      first = step.through + 1;
    }
  }
  expect(steps.slice(0, 4)).toEqual(["checkpoint", "compact", "checkpoint", "compact"]);
});

test("nextCompaction: any cut is within the log, applied and checkpointed, and spares receivers below the bound", async () => {
  const index = fc.nat(2000).map(at);
  await fc.assert(
    fc.property(
      fc.record({
        lastIndex: fc.integer({ min: 1, max: 2000 }).map(at),
        sizeBytes: fc.nat(3000),
        appliedIndex: index,
        checkpointIndex: index,
        acknowledged: fc.array(index, { maxLength: 4 }),
      }),
      (found) => {
        const step = nextCompaction(view(2000, { ...found, acknowledged: () => found.acknowledged }), OPTIONS);
        if (step.kind === "none") {
          return;
        }
        expect(step.through).toBeLessThanOrEqual(Math.min(found.lastIndex, found.appliedIndex));
        expect(step.through).toBeGreaterThanOrEqual(1);
        if (step.kind === "compact") {
          expect(step.through).toBeLessThanOrEqual(found.checkpointIndex);
        }
        if (found.sizeBytes <= OPTIONS.logKeptBytesMax) {
          expect(step.through).toBeLessThanOrEqual(Math.min(...found.acknowledged, found.lastIndex));
        }
      },
    ),
  );
});

const MB = 1_000_000;
const LARGE = { logKeptBytesMax: 80 * MB, checkpointIntervalMsMin: 0 };

test("nextCompaction: a connected receiver keeps up to a state's size of log beyond the bound", () => {
  const lagging = { stateBytes: 1000, acknowledged: () => [at(10)] };
  expect(nextCompaction(view(1800, lagging), OPTIONS)).toEqual({ kind: "none" });
  expect(nextCompaction(view(1801, lagging), OPTIONS)).toEqual({ kind: "compact", through: 1601 });
});

test("nextCompaction: a checkpoint waits until it frees the state's size, unless the disk has no space for that", () => {
  const large = { stateBytes: 2000 * MB, checkpointIndex: at(0) };
  expect(nextCompaction(view(2000 * MB, large), LARGE).kind).toBe("none");
  expect(nextCompaction(view(2020 * MB, large), LARGE).kind).toBe("checkpoint");
  const disk = { spareBytes: 100 * MB, marginBytes: 64 * MB };
  expect(nextCompaction(view(100 * MB, { ...large, disk }), LARGE).kind).toBe("checkpoint");
});

test("nextCompaction: on a nearly full disk, a log below its configured bound is compacted", () => {
  const disk = { spareBytes: -4 * MB, marginBytes: 8 * MB };
  expect(nextCompaction(view(20 * MB, { disk }), LARGE)).toEqual({ kind: "compact", through: 16 * MB });
});

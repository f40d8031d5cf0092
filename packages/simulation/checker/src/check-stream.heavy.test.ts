import { expect, test } from "vitest";
import { checkStream } from "./check-stream.ts";
import type { HistoryEvent } from "./history.ts";
import { createRandomHistory } from "./testing/random-history.ts";

const FROM_EMPTY = { startVersionstamp: "0".repeat(20), branches: [] };
const SHAPE = { operations: 300, clients: 5, keys: 6, unknownShare: 0.05, hasFailover: false };

test.each([4, 30, 200, 10_000])("checkStream: correct histories pass in windows of %i events", (windowSize) => {
  for (let seed = 1; seed <= 6; seed++) {
    const { events, log } = createRandomHistory({ ...SHAPE, seed, hasFailover: seed % 2 === 0 });
    const violations = checkStream(events, { ...FROM_EMPTY, branches: log.branches, windowSize });
    expect(violations.map(({ message }) => `seed ${seed}: ${message}`)).toEqual([]);
  }
});

test("checkStream: a read of a version that was overwritten many windows ago is found, wherever it falls in its window", () => {
  const { events } = createRandomHistory({ ...SHAPE, seed: 1, unknownShare: 0 });
  const reads = events.filter(
    ({ type, f, consistency, value }) => type === "ok" && f === "read" && consistency === "strong" && value !== null,
  );
  const pairs = reads.flatMap((late) => {
    const early = reads.find(({ key }) => key === late.key) ?? late;
    return early.value === late.value ? [] : [{ early, late }];
  });
  expect(pairs.length).toBeGreaterThan(5);
  for (const { early, late } of pairs) {
    const stale: HistoryEvent = { ...late, value: early.value, versionstamp: early.versionstamp };
    expect(checkStream(events.with(events.indexOf(late), stale), { ...FROM_EMPTY, windowSize: 60 })).not.toEqual([]);
  }
});

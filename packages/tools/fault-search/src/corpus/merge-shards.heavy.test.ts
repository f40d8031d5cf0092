import { expect, test } from "vitest";
import { EMPTY_CORPUS, probesMissedBy } from "./corpus.ts";
import { mergeShards } from "./merge-shards.ts";
import { countSeeds, seedsOfShard } from "./shard.ts";
import { type CorpusSummary, createShardResult, type FoundShard, findShardResult } from "./shard-result.ts";

const WHOLE: CorpusSummary = {
  seeds: { first: 1, last: 120 },
  shards: 3,
  minutes: 1,
  topology: null,
  commit: "v1",
  firstTraceHash: "0123456789abcdef",
};
const CORPUS = { ...EMPTY_CORPUS, runs: 40 };

function shard(index: number, changes: Partial<FoundShard> = {}): FoundShard {
  return { ...createShardResult({ index, whole: WHOLE, corpus: CORPUS }), place: `log:${index + 1}`, ...changes };
}

test.each([1, 7, 200, 100_000])("shards: %i of them have every seed once, and differ by one seed at most", (count) => {
  const parts = Array.from({ length: count }, (_, index) =>
    seedsOfShard({ first: 5, last: 100_004 }, { index, count }),
  );
  expect([...parts.map(({ first }) => first), 100_005]).toEqual([5, ...parts.map(({ last }) => last + 1)]);
  expect(parts.every((part) => Math.abs(countSeeds(part) - 100_000 / count) < 1)).toBe(true);
});

test("merge: a probe is missed only if no shard hit it", () => {
  const { corpus } = mergeShards([shard(0), shard(1, { corpus: { ...CORPUS, probes: { stale_read: 1 } } }), shard(2)]);
  expect(probesMissedBy(corpus)).toContain("fault_crash");
  expect(probesMissedBy(corpus)).not.toContain("stale_read");
});

test("merge: missing shards are named, many of them in short", () => {
  expect(() => mergeShards([shard(1)])).toThrow(/missing: shard 0, 2$/);
  expect(() => mergeShards([shard(0, { whole: { ...WHOLE, shards: 100 } })])).toThrow(/ 20, and 79 more$/);
});

test("merge: a duplicate shard counts once, and is rejected if its result differs", () => {
  const all = [shard(0), shard(1), shard(2)];
  const slower = shard(1, { corpus: { ...CORPUS, wallMs: 9 } });
  expect(mergeShards([...all, slower])).toEqual({ ...mergeShards(all), doubled: [slower] });
  const other = shard(1, { corpus: { ...CORPUS, traceHash: "f".repeat(16) }, place: "again:1" });
  expect(() => mergeShards([...all, other])).toThrow("duplicated with a different result: shard 1 (again:1)");
});

test.each<Partial<CorpusSummary>>([
  { seeds: { first: 2, last: 121 } },
  { shards: 4 },
  { minutes: 2 },
  { topology: "deploy" },
  { commit: "v2" },
  { firstTraceHash: "f".repeat(16) },
])("merge: a shard with %j is foreign, even if it comes first", (change) => {
  const shards = [shard(0, { whole: { ...WHOLE, ...change } }), shard(1), shard(2)];
  expect(() => mergeShards(shards)).toThrow(/missing: shard 0\n {2}from another run: shard 0 \(log:1\)/);
});

test.each([
  ["cut", JSON.stringify(shard(0)).slice(0, -9)],
  ["of a later format", JSON.stringify({ ...shard(0), kvorumShard: 2 })],
  ["past the last shard", JSON.stringify(shard(3))],
  ["short of a seed", JSON.stringify(shard(0, { corpus: { ...CORPUS, runs: 39 } }))],
])("a shard's result: one that is %s is refused by its place", (_, line) => {
  expect(() => findShardResult({ line, place: "log:7" })).toThrow("log:7: a shard's result cannot be read");
});

import { expect, test } from "vitest";
import { RegionLags } from "./region-lags.ts";

const cluster = {
  topology: { regions: [{ region: "far" }] },
  clock: { nowMs: () => 0, sleepUntil: () => new Promise(() => {}) },
  nodes: [
    { datacenter: "near-a", traceEntries: async () => ({ traces: [{ committedAtMs: 0 }] }) },
    { datacenter: "far-a", traceEntries: async () => ({ traces: [{ appliedAtMs: 100 }] }) },
  ],
};

/** Each step is a sample: its time, the commit index, and the entries that the far region lacks. */
async function lagsMsOf(steps: readonly (readonly [number, number, number])[]) {
  const lags = new RegionLags(cluster as never);
  const lagsMs = [];
  for (const [atMs, commitIndex, lagEntries] of steps) {
    const node = { datacenter: "near-a", epoch: 0, term: 1, lineage: [], commitIndex, lastIndex: commitIndex };
    const datacenters = [
      { datacenter: "near-a", region: "near", node, lagEntries: 0 },
      { datacenter: "far-a", region: "far", node: null, lagEntries },
    ];
    const [far] = await lags.sample({ datacenters, epoch: 0, leader: "near-a" } as never, atMs);
    lagsMs.push(far?.lagMs);
  }
  return lagsMs.slice(1);
}

test("RegionLags: a backlog that began while no page was open counts from the first sample that saw it", async () => {
  const steps = [
    [0, 1, 0],
    [60_000, 2, 1],
    [61_000, 3, 2],
    [63_000, 3, 2],
  ] as const;
  expect(await lagsMsOf(steps)).toEqual([null, 1_000, 3_000]);
});

test("RegionLags: an entry that was applied while no page was open is not drawn later", async () => {
  const steps = [
    [0, 1, 0],
    [60_000, 2, 0],
    [61_000, 3, 0],
  ] as const;
  expect(await lagsMsOf(steps)).toEqual([null, 100]);
});

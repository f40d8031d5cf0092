import { mustExist } from "@kvorum/base";
import type { StateStore } from "@kvorum/replica";
import { findPreset } from "@kvorum/wan";
import { expect, test, vi } from "vitest";
import { SEPARATE_APPLY_INTERVAL_ENTRIES } from "./limits.ts";
import { createSimCluster, type SimCluster } from "./sim-cluster.ts";

const topology = mustExist(findPreset("deploy"), "deploy");
const LEARNER = "asia-southeast1-b";
const WRITES = SEPARATE_APPLY_INTERVAL_ENTRIES;

function storeOf(cluster: SimCluster, id: string): StateStore {
  return mustExist(cluster.datacenter(id).process?.stores.state, "a running process");
}

async function write(cluster: SimCluster, count: number): Promise<void> {
  const kv = await cluster.openClient({ region: topology.primaryRegion, name: "writer", timeoutMs: 10_000 });
  for (let i = 0; i < count; i++) {
    await kv
      .atomic()
      .sum(["total"], 1n)
      .set(["last", i % 3], i)
      .commit();
  }
  await cluster.time.advance(500);
}

async function countLearnerTransactions(cluster: SimCluster): Promise<number> {
  await cluster.until(() => cluster.isCaughtUp);
  const transact = vi.spyOn(storeOf(cluster, LEARNER), "transact").mockClear();
  await write(cluster, WRITES);
  return transact.mock.calls.length;
}

test("shared apply: statuses and rows equal those of separate apply, across a forced failover", async () => {
  const run = async (isShared: boolean): Promise<unknown> => {
    await using cluster = await createSimCluster({ topology, seed: 1 });
    if (isShared) {
      cluster.shareApply();
    }
    await write(cluster, 5);
    const kv = await cluster.openClient({ region: topology.primaryRegion, name: "lost", timeoutMs: 10_000 });
    await kv.set(["lost"], 1);
    await Promise.all(
      cluster.datacenters.filter(({ region }) => region === topology.primaryRegion).map((own) => own.kill()),
    );
    await cluster.failOver({ to: cluster.regionNamed("europe-west3"), force: true });
    await write(cluster, 5);
    return cluster.statuses.map((status) => [
      status,
      storeOf(cluster, status.datacenter).openSnapshot().rows(null, 1e6),
    ]);
  };
  expect(await run(true)).toEqual(await run(false));
});

test("shared apply: a replica applies only a sample itself, until it restarts", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  cluster.shareApply();
  expect(await countLearnerTransactions(cluster)).toBe(1);
  await cluster.datacenter(LEARNER).kill();
  await cluster.start();
  expect(await countLearnerTransactions(cluster)).toBeGreaterThan(1);
});

test("shared apply: a replica that computes other results keeps its own digest", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  cluster.shareApply();
  const store = storeOf(cluster, LEARNER);
  const transact = store.transact.bind(store);
  store.transact = (work) =>
    transact((writer) =>
      work({ ...writer, get: (table, key) => (table === "records" ? undefined : writer.get(table, key)) }),
    );
  await write(cluster, WRITES);
  await cluster.until(() => cluster.statuses.some(({ diverged }) => diverged !== null));
  expect(cluster.statuses.filter(({ diverged }) => diverged !== null)).toMatchObject([{ datacenter: LEARNER }]);
});

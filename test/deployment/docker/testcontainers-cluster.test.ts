// @kvorum/testcontainers: clusters of two and three containers, and their faults.

import { KvorumCluster, type StartedKvorumCluster } from "@kvorum/testcontainers";
import { expect, test } from "vitest";
import { TWO_REGIONS } from "../../support/fault-calls.ts";

/** Covers an election and the client's discovery of the new leader, on a busy machine. */
const THROUGH_AN_ELECTION = { timeoutMs: 30_000 };
const SOON = { timeout: 30_000, interval: 50 };

async function stateOf(cluster: StartedKvorumCluster, datacenter: string) {
  const { datacenters } = await cluster.status();
  return datacenters.find((status) => status.datacenter === datacenter);
}

async function expectCaughtUp(cluster: StartedKvorumCluster): Promise<void> {
  const appliedIndexes = async () => (await cluster.status()).datacenters.map(({ node }) => node?.appliedIndex ?? null);
  await expect.poll(async () => new Set(await appliedIndexes()).size, SOON).toBe(1);
  expect(await appliedIndexes()).not.toContain(null);
}

test("cluster: the leader is killed, paused and partitioned; writes continue, and each node catches up", {
  tags: ["full"],
}, async () => {
  await using cluster = await new KvorumCluster({ topology: "local" }).start();
  using kv = await cluster.client("local");
  const addresses = cluster.target;
  const written: number[] = [];
  const write = async (): Promise<void> => {
    await kv.set(["n", written.length], written.length, THROUGH_AN_ELECTION);
    written.push(written.length);
  };
  await write();

  const killed = await cluster.leader();
  await cluster.kill(killed);
  expect(await stateOf(cluster, killed)).toMatchObject({ container: "stopped", node: null });
  await write();
  expect(await cluster.leader()).not.toBe(killed);
  await cluster.restart(killed);
  await expectCaughtUp(cluster);

  const paused = await cluster.leader();
  await cluster.pause(paused);
  expect(await stateOf(cluster, paused)).toMatchObject({ container: "paused", node: null });
  await write();
  await cluster.resume(paused);
  await expectCaughtUp(cluster);

  const cutOff = await cluster.leader();
  await cluster.disconnect(cutOff);
  await write();
  const alone = cluster.datacenter(cutOff);
  // Its clients still reach it, and it serves its local state.
  expect(await stateOf(cluster, cutOff)).toMatchObject({ container: "running", node: { datacenter: cutOff } });
  expect(await (await fetch(`${alone.httpUrl}/healthz`)).json()).toMatchObject({ datacenter: cutOff });
  await cluster.reconnect(cutOff);
  await expectCaughtUp(cluster);

  expect(cluster.target).toBe(addresses);
  const found = await Array.fromAsync(kv.list<number>({ prefix: ["n"] }));
  expect(found.map(({ value }) => value)).toEqual(written);
});

test("cluster: without the emulated WAN there is no added latency", { tags: ["full"] }, async () => {
  await using cluster = await new KvorumCluster({ topology: TWO_REGIONS, emulatedWan: false }).start();
  const { datacenters } = await cluster.status();
  expect(datacenters.map(({ node }) => node?.wanEnabled)).toEqual([false, false]);
});

test("cluster: with a lag, the replica region applies a write that late", { tags: ["full"] }, async () => {
  await using cluster = await new KvorumCluster({ topology: ["us-east-1", "eu-west-1"], lag: "3s" }).start();
  using virginia = await cluster.client("us-east-1");
  using ireland = await cluster.client("eu-west-1", { consistency: "eventual" });
  const sentAtMs = performance.now();
  await virginia.set(["a"], "tea");
  await expect.poll(async () => (await ireland.get(["a"])).value, SOON).toBe("tea");
  expect(performance.now() - sentAtMs).toBeGreaterThan(2_900);
});

test("cluster: an unknown topology is rejected", () => {
  expect(() => new KvorumCluster({ topology: "atlantis" })).toThrow("there are deploy, local, three-continents");
});

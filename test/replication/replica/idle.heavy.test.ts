// An idle cluster sends few messages, without slowing failure detection or the first write.
import type { Operation } from "@kvorum/kv";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const RELAY = "asia-southeast1-a";
const SIBLING = "asia-southeast1-b";

async function startIdleCluster(): Promise<ReplicaCluster> {
  const cluster = new ReplicaCluster({ seed: 1 });
  await cluster.outcomeOf(await cluster.untilLeader(), setOperation("key", "first"));
  await cluster.clock.advance(6000);
  return cluster;
}

test("idle: seven datacenters send under 50 messages a second, and every replica still knows its age", async () => {
  const cluster = await startIdleCluster();
  const before = cluster.messagesSent;
  for (let elapsedMs = 0; elapsedMs < 10_000; elapsedMs += 50) {
    await cluster.clock.advance(50);
    const { statuses } = cluster.sim;
    expect(statuses.map(({ backlogAgeMs }) => backlogAgeMs)).toEqual([0, 0, 0, 0, 0, 0, 0]);
    expect(Math.max(...statuses.map(({ freshnessAgeMs }) => freshnessAgeMs ?? Infinity))).toBeLessThan(1_100);
  }
  expect((cluster.messagesSent - before) / 10).toBeLessThan(50);
});

test("idle: the first write reaches every replica within the one-way delay", async () => {
  const cluster = await startIdleCluster();
  await cluster.outcomeOf(await cluster.untilLeader(), setOperation("key", "second"));
  await cluster.untilCaughtUp(200);
});

test("idle: a dead relay is replaced within the usual timeout", async () => {
  const cluster = await startIdleCluster();
  const before = cluster.eventsOf(SIBLING).length;
  cluster.crash(RELAY);
  await cluster.clock.advance(1110);
  expect(cluster.eventsOf(SIBLING).slice(before)).toContainEqual(expect.stringContaining("ship_source_lost"));
});

test("idle: one bounded read restores the full rate on the whole path, so later ones are served locally", async () => {
  const cluster = await startIdleCluster();
  const read = {
    ...getOperation("key", "eventual"),
    consistency: { level: "bounded", maxStalenessMs: 700 },
  } as Operation;
  await cluster.outcomeOf(SIBLING, read);
  await cluster.clock.advance(500);
  for (let i = 0; i < 30; i++) {
    const pending = cluster.submit(SIBLING, read);
    await cluster.clock.advance(70);
    expect(pending.outcome?.kind).toBe("read");
  }
});

// A write discarded by a forced failover must not be acknowledged. Terms restart in each epoch, so the new epoch may
// have an entry with the same term and index as that write.
import { type DatacenterId, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const AMERICA = ["us-east4-a", "us-east4-b", "us-east4-c"].map(parseDatacenterId);

test("forced failover: a discarded commit is not acknowledged", async () => {
  const cluster = new ReplicaCluster({ seed: 1, settings: { regionLeaseMs: 0 } });
  await cluster.mustWrite(await cluster.untilLeader(), "before");
  await cluster.untilCaughtUp();

  // The primary region is partitioned. Its leader changes twice; the last one accepts a commit while isolated.
  cluster.cutOff("us-east4");
  await replaceLeader(cluster);
  await replaceLeader(cluster);
  const former = cluster.leader as DatacenterId;
  const others = AMERICA.filter((id) => id !== former);
  for (const id of others) {
    cluster.crash(id);
  }
  const pending = cluster.submit(former, setOperation("mine", "mine", { timeoutMs: 60_000 }));
  await cluster.clock.advance(100);

  const voters = cluster.topology.regions[1]?.datacenters ?? [];
  await cluster.control("europe-west3-a", { kind: "begin_epoch", voters, isPrimaryDown: true });
  await cluster.mustWrite("europe-west3-a", "theirs");
  expect(positionOf(cluster, "europe-west3-a")).toEqual(positionOf(cluster, former));

  cluster.heal();
  for (const id of others) {
    cluster.start(id);
  }
  await cluster.clock.advance(20_000);
  const mine = textOf(await cluster.outcomeOf("europe-west3-a", getOperation("mine", "strong")));
  expect({ told: pending.outcome?.kind, mine }).not.toEqual({ told: "committed", mine: null });
});

/** The end of a datacenter's log. */
function positionOf(cluster: ReplicaCluster, id: string) {
  const { term, lastIndex } = cluster.statusOf(id);
  return { term, lastIndex };
}

async function replaceLeader(cluster: ReplicaCluster): Promise<void> {
  const former = cluster.leader as DatacenterId;
  cluster.crash(former);
  await cluster.clock.runUntil(() => cluster.leader !== null, { withinMs: 20_000, what: "another leader" });
  cluster.start(former);
  await cluster.clock.advance(1_000);
}

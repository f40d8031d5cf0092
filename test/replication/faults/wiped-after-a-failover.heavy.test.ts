// A voter loses its disk after a forced failover. While it catches up, its log ends in the previous epoch. It must not
// assume that it never voted in the current one, or it could elect a leader that lacks writes it had acknowledged.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

/** More than a learner receives before it must acknowledge. */
const WRITES = 220;
const VALUE_CHARS = 50_000;

test("recovery: a voter wiped after a failover does not vote until it has caught up", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "deploy" });
  const [primary = [], ...others] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const formerLeader = await cluster.untilLeader();
  for (let index = 0; index < WRITES; index += 1) {
    await cluster.outcomeOf(formerLeader, setOperation(`before-${index}`, "x".repeat(VALUE_CHARS)));
  }
  await cluster.untilCaughtUp();
  for (const id of primary) {
    cluster.crash(id);
  }
  const voters = others.flat().slice(0, 3);
  const [leader = "", wiped = "", behind = ""] = voters;
  await cluster.control(leader, { kind: "begin_epoch", voters, isPrimaryDown: true });
  expect(await cluster.outcomeOf(leader, setOperation("key", "old"))).toMatchObject({ kind: "committed" });
  await cluster.untilCaughtUp();

  // One voter is partitioned while the other two acknowledge a write. Then one of those is wiped, and the other dies.
  cluster.cutOff(behind);
  expect(await cluster.outcomeOf(leader, setOperation("key", "new"))).toMatchObject({ kind: "committed" });
  cluster.wipe(wiped);
  cluster.start(wiped);
  const hasBegun = (): boolean => cluster.isUp(wiped) && cluster.statusOf(wiped).lastIndex > 0;
  await cluster.clock.runUntil(hasBegun, { withinMs: 60_000, what: "the first entries" });
  expect(cluster.statusOf(wiped).lastIndex).toBeLessThan(WRITES);
  cluster.crash(leader);
  cluster.heal();
  await cluster.clock.advance(60_000);

  cluster.start(leader);
  await cluster.clock.advance(30_000);
  expect(textOf(await cluster.outcomeOf(wiped, getOperation("key", "strong")))).toBe("new");
});

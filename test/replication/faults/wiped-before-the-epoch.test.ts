// America is partitioned, and Europe's two datacenters take over. One loses its disk meanwhile and learns of the new
// epoch with an empty log: it does not know that it is a voter, and the other needs its vote.
import { addMs } from "@kvorum/base";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

/** After the claimant has queried its sibling for known epochs, and before Asia's response arrives, in ms. */
const WIPED_AFTER_MS = 50;
/** After all other replicas have promised the epoch and stopped shipping entries of the old one, in ms. */
const BACK_AFTER_MS = 1_000;

test("forced failover: one of two new voters has lost its disk, and still they elect a leader", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "deploy" });
  const [, voters = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const [claimant = "", wiped = ""] = voters;
  expect(await cluster.outcomeOf(await cluster.untilLeader(), setOperation("before", "it"))).toMatchObject({
    kind: "committed",
  });
  await cluster.untilCaughtUp();

  cluster.cutOff("us-east4");
  const now = cluster.clock.now();
  cluster.clock.callAt(addMs(now, WIPED_AFTER_MS), () => cluster.wipe(wiped));
  cluster.clock.callAt(addMs(now, BACK_AFTER_MS), () => cluster.start(wiped));
  await cluster.control(claimant, { kind: "begin_epoch", voters, isPrimaryDown: false });

  expect(await cluster.outcomeOf(claimant, setOperation("after", "it"))).toMatchObject({ kind: "committed" });
  expect(textOf(await cluster.outcomeOf(wiped, getOperation("before", "strong")))).toBe("it");
});

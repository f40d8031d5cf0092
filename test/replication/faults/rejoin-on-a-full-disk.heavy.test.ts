// A replica of the old primary region has applied writes that a forced failover discarded, so it must empty its state to rejoin.
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test.each(["keeps running", "is restarted"])(
  "rejoin: on a full disk it waits for space, if the node %s",
  async (how) => {
    const cluster = new ReplicaCluster({ seed: 1, topology: "deploy" });
    const [primary = [], voters = [], far = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
    const [claimant = ""] = voters;
    const leader = await cluster.untilLeader();
    await cluster.outcomeOf(leader, setOperation("key", "kept"));
    await cluster.untilCaughtUp();
    for (const id of [...voters, ...far]) {
      cluster.crash(id);
    }
    expect(await cluster.outcomeOf(leader, setOperation("key", "lost"))).toMatchObject({ kind: "committed" });
    await cluster.clock.advance(500);
    for (const id of primary) {
      cluster.cutOff(id);
    }
    for (const id of [...voters, ...far]) {
      cluster.start(id);
    }
    await cluster.clock.advance(5_000);
    await cluster.control(claimant, { kind: "begin_epoch", voters, isPrimaryDown: true });
    await cluster.outcomeOf(claimant, setOperation("key", "new"));

    const datacenter = cluster.sim.datacenter(leader);
    // Enough for the quarantined branch, but below the margin.
    datacenter.setFreeBytes(2_000);
    cluster.heal();
    await cluster.clock.advance(10_000);
    expect(datacenter.process?.stores.log.lineage.resetting).toBe(true);
    if (how === "is restarted") {
      cluster.crash(leader);
      cluster.start(leader);
      await cluster.clock.advance(5_000);
    }
    datacenter.setFreeBytes(null);
    await cluster.clock.advance(20_000);
    expect(cluster.fatal).toEqual([]);
    expect(cluster.statusOf(leader)).toMatchObject({ epoch: 1, stateDigest: cluster.statusOf(claimant).stateDigest });
  },
);

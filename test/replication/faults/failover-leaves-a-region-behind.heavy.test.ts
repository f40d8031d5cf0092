// The primary region dies, and Europe takes over on the operator's assertion that it is down. Asia learns of the new
// epoch before it has any entry of it, so it knows only the dead voters and must find Europe without them.
import { createPrng } from "@kvorum/base";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, textOf } from "../../support/replica-cluster.ts";

/** A delay after a failover that a user would not notice, in ms. */
const VISIBLE_WITHIN_MS = 2_000;
const SEEDS = [1, 2, 3, 4, 5, 6];

test.each(SEEDS)(
  "forced failover: the third region follows the new primary at once, though the old one stays dead, seed %i",
  async (seed) => {
    const cluster = new ReplicaCluster({ seed });
    await cluster.mustWrite(await cluster.untilLeader(), "before");
    await cluster.untilCaughtUp();
    for (const id of ["us-east4-a", "us-east4-b", "us-east4-c"]) {
      cluster.crash(id);
    }
    // Varies whether learners have abandoned their sources by the time of the failover.
    await cluster.clock.advance(createPrng(seed).integer(0, 20_000));
    const [, europe, asia] = cluster.topology.regions;
    const voters = europe?.datacenters ?? [];
    await cluster.control("europe-west3-a", { kind: "begin_epoch", voters, isPrimaryDown: true });
    await cluster.mustWrite("europe-west3-a", "after");

    await cluster.clock.advance(VISIBLE_WITHIN_MS);
    for (const id of asia?.datacenters ?? []) {
      expect(textOf(await cluster.outcomeOf(id, getOperation("after", "eventual")))).toBe("after");
    }
  },
);

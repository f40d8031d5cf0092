// A learner that cannot reach the voters pulls from a learner of another region. If that link is too thin, its backlog never ends, so it
// must return to a voter without waiting for the end.
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const topologyWith = (bandwidthBytesPerSecond: number) => ({
  name: "triangle",
  primaryRegion: "north",
  regions: ["north", "east", "west"].map((region) => ({ region, datacenters: [`${region}-a`] })),
  links: [
    { a: "north", b: "east", rttMs: 60 },
    { a: "north", b: "west", rttMs: 60, bandwidthBytesPerSecond },
    { a: "east", b: "west", rttMs: 60, bandwidthBytesPerSecond: 20_000 },
  ],
});

test.for([10_000_000, 3_000])(
  "a learner with a backlog returns from a remote learner to the leader at %i B/s",
  async (bytesPerSecond) => {
    const cluster = new ReplicaCluster({
      seed: 1,
      topology: createTopology(topologyWith(bytesPerSecond), { source: "the test" }),
    });
    const leader = await cluster.untilLeader();
    await cluster.untilCaughtUp();
    cluster.sim.network.change({ changes: [{ from: "north", to: "west", bothWays: true, partitioned: true }] });
    // These take 100 s on the thin link.
    for (let key = 0; key < 200; key++) {
      await cluster.outcomeOf(leader, setOperation(`key-${key}`, "x".repeat(10_000)));
    }
    await cluster.clock.advance(10_000);
    expect(cluster.statusOf("west-a").shipSource).toBe("east-a");
    cluster.heal();
    const hasReturned = () => cluster.statusOf("west-a").shipSource === "north-a";
    await cluster.clock.runUntil(hasReturned, { withinMs: 30_000, what: "the learner pulls from the leader" });
  },
);

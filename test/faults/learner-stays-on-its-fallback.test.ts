// A learner that cannot reach the voters pulls from a learner of another region. If that link is too thin, its backlog never ends, so it
// must return to a voter without waiting for the end.
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../support/replica-cluster.ts";

const TOPOLOGY = {
  name: "triangle",
  primaryRegion: "north",
  regions: ["north", "east", "west"].map((region) => ({ region, datacenters: [`${region}-a`] })),
  links: [
    { a: "north", b: "east", rttMs: 60 },
    { a: "north", b: "west", rttMs: 60 },
    { a: "east", b: "west", rttMs: 60, bandwidthBytesPerSecond: 20_000 },
  ],
};

test("a learner with a backlog returns from a remote learner to the leader", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: createTopology(TOPOLOGY, { source: "the test" }) });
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
  await cluster.untilCaughtUp(15_000);
  expect(cluster.statusOf("west-a").shipSource).toBe("north-a");
});

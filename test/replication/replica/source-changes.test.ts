// During a backlog, a region must keep a source that delivers, and must not wait long for one that does not.
import { createTopology } from "@kvorum/wan";
import { test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const VALUE = "x".repeat(10_000);
/** Ten values per second. */
const THIN = { from: "east", to: null, bothWays: true, bandwidthBytesPerSecond: 100_000 };

async function startCluster(east: readonly string[]) {
  const topology = {
    name: "triangle",
    primaryRegion: "north",
    regions: [
      { region: "north", datacenters: ["north-a", "north-b", "north-c"] },
      { region: "east", datacenters: east },
      { region: "west", datacenters: ["west-a"] },
    ],
    links: [
      { a: "north", b: "east", rttMs: 200 },
      { a: "north", b: "west", rttMs: 60 },
      { a: "east", b: "west", rttMs: 200 },
    ],
  };
  const pullsOfRelay = new Set<number>();
  const cluster = new ReplicaCluster({
    seed: 1,
    topology: createTopology(topology, { source: "the test" }),
    onSent: (from, message) =>
      from === "east-a" && message.kind === "ship_pull" && pullsOfRelay.add(message.subscription),
  });
  const leader = await cluster.untilLeader();
  await cluster.clock.advance(1_000);
  const write = async (count: number) => {
    for (let key = 0; key < count; key++) {
      await cluster.outcomeOf(leader, setOperation(`key-${key}`, VALUE));
    }
  };
  const cutFrom = (from: string, places: readonly string[], partitioned = true) =>
    cluster.sim.network.change({ changes: places.map((to) => ({ from, to, bothWays: true, partitioned })) });
  const untilSource = (learner: string, source: string, withinMs = 30_000) =>
    cluster.clock.runUntil(() => cluster.statusOf(learner).shipSource === source, {
      withinMs,
      what: `${learner} pulls from ${source}`,
    });
  return { cluster, pullsOfRelay, leader, write, cutFrom, untilSource };
}

test("a sibling that stands in for a relay without WAN access does not return to it", async () => {
  const { cluster, write, cutFrom, untilSource } = await startCluster(["east-a", "east-b", "east-c"]);
  cutFrom("east-a", ["north", "west"]);
  await untilSource("east-a", "east-b");
  cluster.sim.network.change({ changes: [THIN] });
  await write(200);
  // The link needs 20 s.
  await cluster.untilCaughtUp(25_000);
});

// The learner tries each voter in rotation, so one of these trials is of the voter that is down.
test.for([1, 2, 3])(
  "a learner returns from its fallback source within seconds of the start of trial %i",
  async (trial) => {
    const { cluster, pullsOfRelay, leader, write, cutFrom, untilSource } = await startCluster(["east-a"]);
    const [down = "", other = ""] = ["north-a", "north-b", "north-c"].filter((voter) => voter !== leader);
    cluster.crash(down);
    cutFrom("east-a", [leader, other]);
    await untilSource("east-a", "west-a");
    cluster.sim.network.change({ changes: [THIN] });
    await write(300);
    const pulls = pullsOfRelay.size + trial;
    await cluster.clock.runUntil(() => pullsOfRelay.size >= pulls, { withinMs: 30_000, what: "the trial" });
    cutFrom("east-a", [leader, other], false);
    cluster.sim.network.breakConnections({ from: "east", to: "north" });
    // 3 s for the voter that is down, and the queue of the link.
    await cluster.clock.runUntil(() => [leader, other].includes(cluster.statusOf("east-a").shipSource ?? ""), {
      withinMs: 6_000,
      what: "east-a pulls from a voter",
    });
    await untilSource("east-a", leader, 10_000);
  },
);

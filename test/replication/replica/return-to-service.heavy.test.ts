// How soon a replica is back at full service after a start, a change of leader or the loss of its data.
import { mustExist } from "@kvorum/base";
import { topologyFrom, votersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const FAR_REGION = "asia-southeast1";
const RELAY = `${FAR_REGION}-a`;

async function start() {
  const cluster = new ReplicaCluster({ seed: 1 });
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("k", "first"));
  await cluster.untilCaughtUp();
  const followers = votersOf(cluster.topology).filter((voter) => voter !== leader);
  return { cluster, leader, follower: mustExist(followers[0], "a follower"), followers };
}

async function measureBurstMs(cluster: ReplicaCluster): Promise<number> {
  const leader = await cluster.untilLeader();
  const writes = Array.from({ length: 20 }, (_, i) =>
    cluster.submit(leader, setOperation(`k${i}`, "x".repeat(50_000))),
  );
  const isCommitted = (): boolean => writes.every(({ outcome }) => outcome?.kind === "committed");
  await cluster.clock.runUntil(isCommitted, { withinMs: 5_000, what: "every write" });
  const startMs = cluster.clock.now();
  await cluster.untilCaughtUp();
  return cluster.clock.now() - startMs;
}

test.for(["a start", "a change of leader", "a change of leader while a relay is down"])(
  "the first burst after %s is as fast as a later one",
  async (event) => {
    const { cluster, follower } = await start();
    if (event.endsWith("down")) {
      cluster.crash(RELAY);
      await cluster.clock.advance(10_000);
    }
    if (event !== "a start") {
      await cluster.control(await cluster.untilLeader(), { kind: "transfer_leadership", to: follower });
      const hasMoved = (): boolean =>
        cluster.sim.statuses.some(({ region, shipSource }) => region === FAR_REGION && shipSource === follower);
      await cluster.clock.runUntil(hasMoved, { withinMs: 10_000, what: "a pull from the new leader" });
    }
    const firstMs = await measureBurstMs(cluster);
    await cluster.clock.advance(6_000);
    expect(firstMs).toBeLessThan(1.5 * (await measureBurstMs(cluster)));
  },
);

test("learners that reconnect together do not each get a whole burst over their thin link", async () => {
  let sentBytes = 0;
  const cluster = new ReplicaCluster({
    seed: 1,
    topology: topologyFrom({
      name: "two",
      primaryRegion: "us-east4",
      regions: [
        { region: "us-east4", datacenters: ["us"] },
        { region: FAR_REGION, datacenters: ["a", "b", "c"] },
      ],
    }),
    onSent: (from, message) => {
      if (from === "us" && message.kind === "ship_entries") {
        sentBytes += message.entries.reduce((sum, { frame }) => sum + frame.length, 0);
      }
    },
  });
  await cluster.outcomeOf(await cluster.untilLeader(), setOperation("k", "first"));
  await cluster.untilCaughtUp();
  cluster.sim.network.change({
    changes: [
      { from: FAR_REGION, to: "us-east4", bothWays: true, bandwidthBytesPerSecond: 100_000 },
      ...["b", "c"].map((to) => ({ from: "a", to, bothWays: true, partitioned: true })),
    ],
  });
  await cluster.clock.runUntil(() => cluster.statusOf("b").shipSource === "us", {
    withinMs: 10_000,
    what: "a pull over the WAN",
  });
  await cluster.clock.advance(500);
  for (let i = 0; i < 20; i++) {
    await cluster.outcomeOf("us", setOperation("k", "x".repeat(50_000)));
  }
  expect(sentBytes).toBeGreaterThan(1_000_000);
  expect(sentBytes).toBeLessThan(1_300_000);
});

test("a wiped learner serves reads from where it was, although its link never lets it catch up", async () => {
  const { cluster, leader } = await start();
  const write = () => cluster.outcomeOf(leader, setOperation("k", "x".repeat(10_000)));
  for (let i = 0; i < 30; i++) {
    await write();
  }
  await cluster.untilCaughtUp();
  const shownIndex = cluster.statusOf(RELAY).appliedIndex;
  cluster.sim.network.change({
    changes: [{ from: FAR_REGION, to: null, bothWays: true, bandwidthBytesPerSecond: 100_000 }],
  });
  const wiped = cluster.sim.datacenters.filter(({ region }) => region === FAR_REGION);
  for (const { id } of wiped) {
    cluster.wipe(id);
  }
  await cluster.clock.advance(100);
  for (const { id } of wiped) {
    cluster.start(id);
  }
  for (let i = 0; i < 200; i++) {
    await write();
    await cluster.clock.advance(80);
    const { whyUnreadable, appliedIndex } = cluster.statusOf(RELAY);
    expect(whyUnreadable !== null || appliedIndex >= shownIndex).toBe(true);
  }
  for (const { id } of wiped) {
    expect(cluster.statusOf(id).lagEntries).toBeGreaterThan(10);
    expect(cluster.statusOf(id).whyUnreadable).toBeNull();
    expect(await cluster.outcomeOf(id, getOperation("k", "eventual"))).toMatchObject({ kind: "read" });
  }
});

test("a wiped learner serves no reads from a source that is behind without knowing it", async () => {
  const { cluster, leader } = await start();
  const { network } = cluster.sim;
  const sibling = `${FAR_REGION}-b`;
  network.change({ changes: [{ from: RELAY, to: null, bothWays: true, partitioned: true }] });
  await cluster.outcomeOf(leader, setOperation("k", "second"));
  const shownIndex = cluster.statusOf(leader).commitIndex;
  const until = (isDone: () => boolean) => cluster.clock.runUntil(isDone, { withinMs: 30_000, what: String(isDone) });
  await until(() => cluster.statusOf(sibling).appliedIndex >= shownIndex);
  cluster.wipe(sibling);
  network.change({ healAll: true });
  const region = cluster.sim.regionNamed(FAR_REGION);
  network.pauseShipping(region);
  await cluster.clock.advance(100);
  cluster.start(sibling);
  await cluster.clock.advance(10_000);

  expect(cluster.statusOf(sibling).appliedIndex).toBe(shownIndex - 1);
  expect(cluster.statusOf(sibling).whyUnreadable).toContain("started without data");
  network.resumeShipping(region);
  await until(() => cluster.statusOf(sibling).whyUnreadable === null);
  expect(cluster.statusOf(sibling).appliedIndex).toBeGreaterThanOrEqual(shownIndex);
});

test("a leader without its directory refuses writes, and transfers leadership", async () => {
  const { cluster, leader, follower } = await start();
  const pending = cluster.submit(leader, setOperation("k", "pending"));
  cluster.sim.datacenter(leader).replica?.directoryLost();
  expect(await cluster.outcomeOf(leader, setOperation("k", "refused"))).toMatchObject({ code: "shutting_down" });
  expect(pending.outcome).toMatchObject({ code: "shutting_down" });
  await cluster.clock.advance(100);
  expect(cluster.eventsOf(leader).join()).toContain("handed_over");
  expect(await cluster.outcomeOf(follower, setOperation("k", "kept"))).toMatchObject({ kind: "committed" });
});

test("followers without their directories do not count for a quorum", async () => {
  const { cluster, leader, followers } = await start();
  for (const id of followers) {
    cluster.sim.datacenter(id).replica?.directoryLost();
  }
  expect(await cluster.outcomeOf(leader, setOperation("k", "v"))).toMatchObject({ kind: "failed" });
});

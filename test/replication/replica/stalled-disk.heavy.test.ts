// Disks whose flushes stall while their nodes keep running.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const STALL_MS = 8_000;
/** One election timeout to detect the stall; then the probe, the transfer and the region lease. */
const OUTAGE_MS_MAX = 2_000;

async function started(topology = "local", seed = 1) {
  const cluster = new ReplicaCluster({ seed, topology });
  const leader = cluster.sim.datacenter(await cluster.untilLeader());
  await cluster.clock.advance(3_000);
  const followers = cluster.sim.datacenters.filter(({ status }) => status?.role === "follower");
  /** Starts a write at the first leader every 130 ms, so that the voters' flushes overlap. Returns the kinds of the outcomes. */
  const writeFor = async (durationMs: number): Promise<ReadonlySet<string | undefined>> => {
    const writes = [];
    for (const endMs = cluster.clock.now() + durationMs; cluster.clock.now() < endMs;) {
      writes.push(cluster.submit(leader.id, setOperation("k", "v", { timeoutMs: 60_000 })));
      await cluster.clock.advance(130);
    }
    await cluster.outcomeOf(leader.id, setOperation("k", "last", { timeoutMs: 60_000 }));
    return new Set(writes.map(({ outcome }) => outcome?.kind));
  };
  const termNow = (): number => Math.max(...cluster.sim.statuses.map(({ term }) => term));
  return { cluster, leader, followers, writeFor, termNow, termBefore: termNow() };
}

test("stalled disk: a write is retried at a new leader and reaches every region before the first flush ends", async () => {
  const { cluster, leader } = await started("deploy");
  leader.slowDisk(STALL_MS);
  const stalledAtMs = cluster.clock.now();
  const write = setOperation("k", "first", { sequence: 1 });
  expect(await cluster.outcomeOf(leader.id, write)).toMatchObject({ code: "outcome_unknown" });
  expect(await cluster.outcomeOf(leader.id, write)).toMatchObject({ kind: "committed" });
  expect(textOf(await cluster.outcomeOf(leader.id, getOperation("k", "strong")))).toBe("first");
  expect(cluster.clock.now() - stalledAtMs).toBeLessThan(OUTAGE_MS_MAX);
  expect(cluster.eventsOf(leader.id).filter((event) => event.startsWith("disk_stalled"))).toHaveLength(1);

  await cluster.outcomeOf(leader.id, setOperation("k", "second"));
  await cluster.clock.advance(3_000);
  for (const { id } of cluster.sim.datacenters.filter((datacenter) => datacenter !== leader)) {
    expect(textOf(await cluster.outcomeOf(id, getOperation("k", "eventual"))), id).toBe("second");
  }
});

test.for([1_500, STALL_MS])("stalled disk: leadership leaves flushes of %i ms and does not return", async (flushMs) => {
  const { cluster, leader, writeFor, termNow, termBefore } = await started();
  leader.slowDisk(flushMs);
  await writeFor(OUTAGE_MS_MAX);
  expect(await writeFor(30_000)).toEqual(new Set(["committed"]));
  leader.slowDisk(0);
  await cluster.untilCaughtUp();
  expect(cluster.leader).not.toBe(leader.id);
  expect([termNow(), cluster.digests.length, cluster.fatal]).toEqual([termBefore + 1, 1, []]);
});

test.for([400, 700, 1_500, STALL_MS])("stalled disk: the leader stays when all flushes take %i ms", async (flushMs) => {
  const { cluster, leader, followers, writeFor, termNow, termBefore } = await started();
  // The followers commit one entry without the leader before they slow down too.
  leader.slowDisk(flushMs);
  cluster.submit(leader.id, setOperation("k", "v"));
  for (const follower of followers) {
    await cluster.clock.advance(200);
    follower.slowDisk(flushMs);
  }
  expect(await writeFor(30_000)).toEqual(new Set(["committed"]));
  expect(termNow()).toBe(termBefore);
});

test("stalled disk: the leader stays while the quorum needs its disk, and transfers leadership afterwards", async () => {
  const { cluster, leader, followers, writeFor, termNow, termBefore } = await started();
  leader.slowDisk(STALL_MS);
  followers[0]?.pause();
  expect(await writeFor(5_000)).toEqual(new Set(["committed"]));
  expect(termNow()).toBe(termBefore);
  followers[0]?.resume();
  await writeFor(OUTAGE_MS_MAX);
  expect(followers.map(({ id }) => id)).toContain(cluster.leader);
});

test.for([
  { slowCount: 3, flushMs: 1_200 },
  { slowCount: 3, flushMs: 2_500 },
  { slowCount: 3, flushMs: STALL_MS },
  { slowCount: 2, flushMs: STALL_MS },
])("stalled disk: $slowCount voters that block for $flushMs ms and stay slow get a leader that lasts", async (slow) => {
  for (let seed = 1; seed <= 3; seed++) {
    const { cluster, leader, followers, writeFor, termNow, termBefore } = await started("local", seed);
    const voters = [leader, ...followers].slice(0, slow.slowCount);
    // The first slow flush runs on the event loop.
    for (const voter of voters) {
      voter.slowDisk(slow.flushMs);
      voter.pause();
    }
    await cluster.clock.advance(slow.flushMs);
    for (const voter of voters) {
      voter.resume();
    }
    await cluster.clock.advance(5 * slow.flushMs + OUTAGE_MS_MAX);
    expect(await writeFor(3_000), `seed ${seed}`).toEqual(new Set(["committed"]));
    expect(termNow(), `seed ${seed}`).toBeLessThanOrEqual(termBefore + 2);
  }
});

// A stream of lone writes: the follower that the quorum does not need gets batches, unless a client reads from it.
import { mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { FOLLOWER_BATCH_INTERVAL_MS } from "../../../packages/core/raft/src/limits.ts";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

async function started() {
  const cluster = new ReplicaCluster({ seed: 1 });
  const leader = await cluster.untilLeader();
  await cluster.clock.advance(3_000);
  const { sim } = cluster;
  const followers = sim.datacenters.filter(({ replica }) => replica?.status.role === "follower");
  const behindOf = (follower: (typeof followers)[number]): number =>
    mustExist(sim.datacenter(leader).status ?? undefined, "the leader").lastIndex - (follower.status?.lastIndex ?? 0);
  /** The time of the slowest write, and by how many entries each follower's log was shorter at most. */
  const stream = async (writes: number) => {
    const result = { slowestMs: 0, behind: followers.map(() => 0) };
    for (let i = 0; i < writes; i++) {
      const startMs = cluster.clock.now();
      const write = cluster.submit(leader, setOperation("k", `${i}`));
      await cluster.clock.runUntil(() => write.outcome?.kind === "committed", { withinMs: 1_000, what: "a write" });
      result.slowestMs = Math.max(result.slowestMs, cluster.clock.now() - startMs);
      result.behind = followers.map((follower, at) => Math.max(result.behind[at] ?? 0, behindOf(follower)));
    }
    return result;
  };
  return { cluster, leader: sim.datacenter(leader), followers, stream };
}

test("write stream: one follower gets batches, and catches up when the stream ends", async () => {
  const { cluster, stream } = await started();
  expect(Math.max(...(await stream(100)).behind)).toBeGreaterThan(1);
  await cluster.untilCaughtUp(1_000);
  expect(cluster.digests).toHaveLength(1);
});

test("write stream: followers that are read from get every entry at once", async () => {
  const { cluster, followers, stream } = await started();
  for (const follower of followers) {
    cluster.submit(follower.id, { kind: "read", ranges: [], consistency: { level: "eventual" }, timeoutMs: 1_000 });
  }
  await cluster.clock.advance(1_000);
  expect(Math.max(...(await stream(100)).behind)).toBeLessThanOrEqual(1);
});

test.for([0, 1])("write stream: the loss of follower %i delays a write by one batch interval at most", async (lost) => {
  const { followers, stream } = await started();
  const { slowestMs } = await stream(50);
  await followers[lost]?.kill();
  expect((await stream(50)).slowestMs).toBeLessThan(2 * slowestMs + FOLLOWER_BATCH_INTERVAL_MS);
});

test.for([300, 3_000])("disk stall: a flush that blocks the leader for %i ms loses no write", async (stallMs) => {
  const { cluster, leader, stream } = await started();
  await stream(20);
  leader.slowDisk(stallMs);
  const write = cluster.submit(leader.id, setOperation("stalled", "v"));
  await cluster.clock.advance(0.1);
  leader.pause();
  await cluster.clock.advance(stallMs);
  leader.resume();
  await cluster.clock.runUntil(() => write.outcome !== undefined, { withinMs: 20_000, what: "the write" });
  leader.slowDisk(0);
  await cluster.clock.advance(2 * stallMs);
  const read = cluster.submit(await cluster.untilLeader(), {
    kind: "read",
    ranges: [{ start: new Uint8Array(0), end: Uint8Array.of(0xff), limit: 10, reverse: false }],
    consistency: { level: "strong" },
    timeoutMs: 1_000,
  });
  await cluster.clock.advance(1_000);
  // Past the election timeout the client cannot know the outcome of the stalled write. It was sent, so it commits.
  expect(write.outcome?.kind).toBe(stallMs < 1_000 ? "committed" : "failed");
  expect(read.outcome?.kind === "read" && read.outcome.ranges[0]?.length).toBe(2);
  await cluster.untilCaughtUp(20_000);
  expect(cluster.digests).toHaveLength(1);
});

// A snapshot over a fast link is limited by its source, so that the disks of both ends still serve the log.
import { expect, test } from "vitest";
import { SNAPSHOT_BYTES_PER_MS_MAX, SNAPSHOT_CHUNK_BYTES } from "../../../packages/core/replica/src/limits.ts";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test("snapshot: a wiped voter is refilled no faster than the rate limit, and writes succeed meanwhile", async () => {
  const chunksSentAtMs: number[] = [];
  const cluster: ReplicaCluster = new ReplicaCluster({
    seed: 1,
    topology: "local",
    settings: { logKeptBytesMax: 256 * 1024, checkpointIntervalMsMin: 0 },
    onSent: (from, { kind }) =>
      kind === "snapshot_chunk" && from === cluster.leader && chunksSentAtMs.push(cluster.clock.now()),
  });
  const leader = await cluster.untilLeader();
  for (let key = 0; key < 100; key++) {
    await cluster.outcomeOf(leader, setOperation(`key-${key}`, "x".repeat(60_000)));
  }
  await cluster.clock.advance(2_000);
  expect(cluster.statusOf(leader).firstIndex).toBeGreaterThan(1);
  const follower = cluster.sim.statuses.find(({ role }) => role === "follower")?.datacenter ?? "";
  cluster.wipe(follower);
  await cluster.clock.advance(1);
  cluster.start(follower);
  await cluster.clock.runUntil(() => chunksSentAtMs.length > 0, { withinMs: 10_000, what: "a snapshot" });
  expect(await cluster.outcomeOf(leader, setOperation("small", "x", { timeoutMs: 50 }))).not.toMatchObject({
    kind: "failed",
  });
  await cluster.untilCaughtUp();

  const lastAtMs = Math.max(...chunksSentAtMs);
  const earlierChunks = chunksSentAtMs.filter((atMs) => atMs < lastAtMs).length;
  expect(earlierChunks).toBeGreaterThan(10);
  const bytesPerMs = (earlierChunks * SNAPSHOT_CHUNK_BYTES) / (lastAtMs - Math.min(...chunksSentAtMs));
  expect(bytesPerMs).toBeLessThanOrEqual(SNAPSHOT_BYTES_PER_MS_MAX * 1.01);
  expect(cluster.digests).toHaveLength(1);
});

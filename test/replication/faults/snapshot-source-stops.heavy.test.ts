// A replica that shuts down gracefully receives a request for a snapshot chunk. If it queued the request without serving it, its
// loop would schedule iteration after iteration without a pause.
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test("graceful shutdown: a request for a snapshot chunk does not make the loop spin", async () => {
  const settings = { logKeptBytesMax: 2048, checkpointIntervalMsMin: 100, snapshotChunkBytes: 64 };
  const cluster = new ReplicaCluster({ seed: 1, topology: "local", settings });
  const leader = await cluster.untilLeader();
  const [lagging = ""] = ["local-a", "local-b", "local-c"].filter((id) => id !== leader);
  await cluster.untilCaughtUp();
  cluster.crash(lagging);
  for (let i = 0; i < 100; i++) {
    await cluster.outcomeOf(leader, setOperation(`key-${i}`, "value".repeat(20)));
  }
  await cluster.clock.advance(2_000);
  cluster.start(lagging);
  const isFetching = (): boolean => cluster.eventsOf(lagging).some((event) => event.startsWith("snapshot_fetch"));
  await cluster.clock.runUntil(isFetching, { withinMs: 10_000, what: "a snapshot transfer" });

  cluster.stop(leader);
  await cluster.clock.advance(5_000);
  expect(cluster.isUp(leader)).toBe(false);
  await cluster.untilCaughtUp();
  expect(cluster.digests).toHaveLength(1);
});

// Links on which one message takes seconds: a transfer in progress must not time out.
import { mustExist } from "@kvorum/base";
import { votersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const SINGAPORE = "asia-southeast1-a";
/** 1 Mb/s */
const BYTES_PER_SECOND = 125_000;
const VALUE = "x".repeat(60_000);
const WRITES = 64;
const IDEAL_MS = ((WRITES * VALUE.length) / BYTES_PER_SECOND) * 1e3;

/** Commits a burst at once. */
async function writeBurst(cluster: ReplicaCluster, leader: string): Promise<void> {
  const writes = Array.from({ length: WRITES }, (_, i) => cluster.submit(leader, setOperation(`k${i}`, VALUE)));
  const isCommitted = (): boolean => writes.every(({ outcome }) => outcome?.kind === "committed");
  await cluster.clock.runUntil(isCommitted, { withinMs: 5_000, what: "every write" });
}

async function narrowed(
  between: (leader: string, cluster: ReplicaCluster) => { readonly from: string; readonly to: string | null },
  settings: ConstructorParameters<typeof ReplicaCluster>[0]["settings"] = {},
) {
  const cluster = new ReplicaCluster({ seed: 1, settings });
  const leader = await cluster.untilLeader();
  await cluster.clock.advance(2000);
  const ends = between(leader, cluster);
  cluster.sim.network.change({ changes: [{ ...ends, bothWays: true, bandwidthBytesPerSecond: BYTES_PER_SECOND }] });
  return { cluster, leader };
}

test("slow link: a region gets a burst in about the time that its bytes take, from the source that began to send it", async () => {
  const { cluster, leader } = await narrowed(() => ({ from: "asia-southeast1", to: null }));
  const eventsBefore = cluster.eventsOf(SINGAPORE).length;
  const startedAtMs = cluster.clock.now();
  await writeBurst(cluster, leader);
  await cluster.untilCaughtUp(2 * IDEAL_MS);
  expect(cluster.clock.now() - startedAtMs).toBeLessThan(1.2 * IDEAL_MS);
  expect(cluster.eventsOf(SINGAPORE).slice(eventsBefore)).toEqual([]);
  expect(cluster.digests).toHaveLength(1);
});

test("slow link: a voter keeps its leader while a burst is in flight", async () => {
  const slowVoter = (leader: string, { topology }: ReplicaCluster): string =>
    mustExist(
      votersOf(topology).find((voter) => voter !== leader),
      "another voter",
    );
  const { cluster, leader } = await narrowed((from, it) => ({ from, to: slowVoter(from, it) }));
  await writeBurst(cluster, leader);
  const known = new Set<string | null>();
  const look = (): boolean => {
    known.add(cluster.statusOf(slowVoter(leader, cluster)).leader);
    return cluster.digests.length === 1;
  };
  await cluster.clock.runUntil(look, { withinMs: 2 * IDEAL_MS, what: "all replicas are equal" });
  expect([...known]).toEqual([leader]);
});

test("slow link: a datacenter that was long offline receives a snapshot, each chunk once", async () => {
  const { cluster, leader } = await narrowed(() => ({ from: "asia-southeast1", to: null }), {
    logKeptBytesMax: 64 * 1024,
    checkpointIntervalMsMin: 100,
  });
  cluster.crash(SINGAPORE);
  cluster.crash("asia-southeast1-b");
  await writeBurst(cluster, leader);
  await cluster.clock.advance(15_000); // sources wait for a learner that was there before
  await writeBurst(cluster, leader);
  cluster.start(SINGAPORE);
  const startedAtMs = cluster.clock.now();
  await cluster.clock.runUntil(() => cluster.isUp(SINGAPORE), { withinMs: 1_000, what: "Singapore" });
  await cluster.untilCaughtUp(2 * IDEAL_MS);
  expect(cluster.clock.now() - startedAtMs).toBeLessThan(1.2 * IDEAL_MS);
  expect(cluster.eventsOf(SINGAPORE).some((event) => event.startsWith("snapshot_fetch"))).toBe(true);
});

// A region that applies writes late on purpose. The expected times come from the clients' acknowledgements alone.
import { setImmediate } from "node:timers/promises";
import { mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { TOKEN_DATABASE } from "@kvorum/kv";
import { Kv } from "@kvorum/sdk";
import { createSimCluster, type SimCluster } from "@kvorum/sim-cluster";
import { createCluster } from "@kvorum/testing";
import { readState } from "@kvorum/transport";
import { createTopology, type Topology } from "@kvorum/wan";
import { expect, test } from "vitest";

const [PRIMARY, OTHER, LATE] = ["us-east-1", "eu-west-1", "ap-south-1"];
const EVENTUAL = { consistency: "eventual" } as const;
const TEN_MINUTES_MS = 600_000;
const HOUR_MS = 3_600_000;

function topologyOf(replicationDelayMs: number): Topology {
  const regions = [
    { region: PRIMARY, datacenters: ["a"] },
    { region: OTHER, datacenters: ["b"] },
    { region: LATE, datacenters: ["c", "d"], replicationDelayMs },
  ];
  return createTopology({ name: "late", primaryRegion: PRIMARY, regions }, { source: "test" });
}

function clientOf(cluster: SimCluster, region: string): Kv {
  const submitter = cluster.connect({ region: parseRegion(region), name: region });
  return new Kv({ submitter, consistency: "strong", timeoutMs: 5_000 });
}

test.each([2_000, TEN_MINUTES_MS])("delay: of %i ms makes only eventual reads and watches late", async (delayMs) => {
  await using cluster = await createCluster(topologyOf(delayMs));
  const kv = cluster.client(LATE);
  const watch = kv.watch([["a"]], EVENTUAL).getReader();
  await watch.read();
  const session = cluster.client(PRIMARY).session();
  await session.set(["a"], 1);
  const writtenAtMs = cluster.nowMs;
  const seenAtMs = watch.read().then(() => cluster.nowMs);
  expect((await kv.get(["a"])).value).toBe(1);
  await kv.set(["b"], 1);
  expect(cluster.nowMs - writtenAtMs).toBeLessThan(450);
  expect((await kv.session({ bookmark: session.bookmark }).get(["a"], { consistency: "session" })).value).toBe(1);
  expect((await kv.get(["a"], { consistency: { level: "bounded", maxStalenessMs: 500 } })).value).toBe(1);
  expect((await kv.session().get(["a"], { consistency: "session" })).value).toBeNull();
  const { value, provenance } = await kv.get(["a"], EVENTUAL);
  expect(value).toBeNull();
  expect(provenance.ageMs).toBeGreaterThan(cluster.nowMs - writtenAtMs - 5);
  await cluster.advance(2 * delayMs);
  expect(((await seenAtMs) - writtenAtMs) / delayMs).toBeCloseTo(1, 2);
});

test("delay: under steady writes, the relay and its sibling are equally late, and report no backlog", async () => {
  await using cluster = await createCluster(topologyOf(60_000));
  const kv = cluster.client(PRIMARY);
  for (let count = 0; count < 2_000; count++) {
    await kv.set(["a"], count);
    await cluster.advance(50);
  }
  for (const { status } of cluster.datacenters.filter(({ region }) => region === LATE)) {
    expect(status).toMatchObject({ catchUp: null, replicationDelayMs: 60_000 });
    expect(status?.heldEntries).toBeGreaterThan(1_000);
    expect(status?.backlogAgeMs).toBeLessThan(200);
    expect(status?.freshnessAgeMs).toBeGreaterThan(59_900);
    expect(status?.freshnessAgeMs).toBeLessThan(60_600);
  }
});

test("delay: a write after a jump over idle time has its true age", async () => {
  await using cluster = await createCluster(topologyOf(20_000));
  await cluster.advance(HOUR_MS);
  await cluster.client(PRIMARY).set(["a"], 1);
  await cluster.advance(19_000);
  const { value, provenance } = await cluster.client(LATE).get(["a"], EVENTUAL);
  expect(value).toBeNull();
  expect(provenance.ageMs).toBeGreaterThan(19_000);
  expect(provenance.ageMs).toBeLessThan(20_500);
});

test("delay: a partition that is shorter does not add to it", async () => {
  await using cluster = await createCluster(topologyOf(200_000));
  cluster.partition(LATE);
  await cluster.client(PRIMARY).set(["a"], 1);
  const writtenAtMs = cluster.nowMs;
  await cluster.advance(150_000);
  cluster.heal();
  await cluster.caughtUp();
  expect((cluster.nowMs - writtenAtMs) / 200_000).toBeCloseTo(1, 2);
});

test.each([HOUR_MS, -HOUR_MS])("delay: a wall clock that is off by %i ms hardly changes it", async (stepMs) => {
  await using cluster = await createSimCluster({ topology: topologyOf(10_000), seed: 1 });
  using near = clientOf(cluster, PRIMARY);
  using far = clientOf(cluster, LATE);
  cluster.datacenter("c").clock.setWall(stepMs);
  cluster.datacenter("d").clock.setWall(stepMs);
  await near.set(["a"], 1);
  await cluster.time.advance(9_000);
  expect((await far.get(["a"], EVENTUAL)).value).toBeNull();
  await cluster.time.advance(1_200);
  expect((await far.get(["a"], EVENTUAL)).value).toBe(1);
});

test.each([false, true])("delay: a failover (forced: %s) keeps the held writes, and ends the delay", async (force) => {
  await using cluster = await createCluster(topologyOf(TEN_MINUTES_MS));
  await cluster.kill(OTHER);
  await cluster.client(PRIMARY).set(["a"], 1);
  await cluster.advance(500);
  if (force) {
    await cluster.kill(PRIMARY);
  }
  await cluster.restart(OTHER);
  await cluster.failover(LATE, { force });
  const kv = cluster.client(LATE);
  await kv.set(["b"], 2);
  await cluster.advance(500);
  expect((await kv.getMany([["a"], ["b"]], EVENTUAL)).map(({ value }) => value)).toEqual([1, 2]);
  expect(cluster.nowMs).toBeLessThan(60_000);
});

test("delay: a region that is becoming the primary keeps the held writes if the old one is lost", async () => {
  await using cluster = await createSimCluster({ topology: topologyOf(TEN_MINUTES_MS), seed: 1 });
  using near = clientOf(cluster, PRIMARY);
  await cluster.datacenter("b").kill();
  await near.set(["a"], 1);
  await cluster.time.advance(500);
  const voters = ["c", "d"].map(parseDatacenterId);
  const learners = ["a", "b"].map(parseDatacenterId);
  const change = Promise.allSettled([
    cluster.datacenter("a").control({ kind: "change_configuration", voters, learners }),
  ]);
  await cluster.until(() => voters.every((id) => cluster.datacenter(id).status?.role !== "learner"));
  await cluster.datacenter("a").kill();
  await change;
  await cluster.datacenter("b").start();
  await cluster.time.advance(5_000);
  await cluster.failOver({ to: parseRegion(LATE), force: true, isPrimaryDown: false });
  using far = clientOf(cluster, LATE);
  expect((await far.get(["a"])).value).toBe(1);
});

test("delay: a restart shows what was received, and later writes are late again", async () => {
  await using cluster = await createCluster(topologyOf(TEN_MINUTES_MS));
  const near = cluster.client(PRIMARY);
  await near.set(["a"], 1);
  await cluster.advance(500);
  await cluster.kill(LATE);
  await cluster.restart(LATE);
  await cluster.advance(2_000);
  await near.set(["a"], 2);
  await cluster.advance(5_000);
  expect((await cluster.client(LATE).get(["a"], EVENTUAL)).value).toBe(1);
});

test("delay: a revocation takes effect on receipt, before the held entries are applied", async () => {
  await using cluster = await createSimCluster({ topology: topologyOf(TEN_MINUTES_MS), seed: 1 });
  using kv = clientOf(cluster, PRIMARY);
  await kv.set(["a"], 1);
  const key = encodeKey(["shop"]);
  const write = { database: TOKEN_DATABASE, commitId: null, checks: [], mutations: [{ kind: "delete", key } as const] };
  await cluster.datacenter("a").submit({ kind: "commit", write, timeoutMs: 1_000 });
  const index = cluster.datacenter("a").status?.commitIndex;
  const late = mustExist(cluster.datacenter("c").replica ?? undefined, "c");
  await cluster.until(() => late.status.lastIndex === index, 200);
  expect([key, encodeKey(["other"])].map((it) => late.hasPendingRevocation(it))).toEqual([true, false]);
  await cluster.until(() => late.status.appliedIndex === index, 20);
  expect(late.hasPendingRevocation(key)).toBe(false);
});

test("delay: a backup of a delayed replica has the held writes", async () => {
  await using cluster = await createSimCluster({ topology: topologyOf(TEN_MINUTES_MS), seed: 1 });
  using kv = clientOf(cluster, PRIMARY);
  // More than one batch of apply.
  for (let count = 0; count < 50; count++) {
    await kv.set(["a"], new Uint8Array(60_000));
  }
  await cluster.time.advance(5_000);
  const { id: datacenter, replica, process } = cluster.datacenter("c");
  const source = { replica: mustExist(replica ?? undefined, "c"), state: mustExist(process?.stores.state, "state") };
  const [first] = await Array.fromAsync(readState({ cluster: "late", datacenter, ...source }));
  expect(first?.position?.index).toBe(cluster.datacenter("a").status?.commitIndex);
});

test("delay: a watch in another region does not let it pass", async () => {
  await using cluster = await createCluster(topologyOf(30_000));
  const watch = cluster
    .client(OTHER)
    .watch([["a"]], EVENTUAL)
    .getReader();
  await watch.read();
  cluster.pauseShipping(OTHER);
  await cluster.client(PRIMARY).set(["a"], 1);
  const startMs = cluster.nowMs;
  void watch.read().catch(() => undefined);
  // The clock has stopped once it stays the same for several loop iterations.
  for (let still = 0; still < 10;) {
    const beforeMs = cluster.nowMs;
    await setImmediate();
    still = cluster.nowMs === beforeMs ? still + 1 : 0;
  }
  expect(cluster.nowMs - startMs).toBeCloseTo(5_000, 0);
  await watch.cancel();
});

test.for<[string, (cluster: Awaited<ReturnType<typeof createCluster>>) => unknown]>([
  ["partition()", (cluster) => cluster.partition(LATE)],
  ["pauseShipping()", (cluster) => cluster.pauseShipping(LATE)],
  ["disconnect()", (cluster) => cluster.disconnect(LATE)],
  ["total loss", (cluster) => cluster.loss(LATE, null, 100)],
])("delay: caughtUp() does not wait for a restarted region that is cut off by %s", async ([, cutOff]) => {
  await using cluster = await createCluster(topologyOf(2_000));
  await cluster.caughtUp();
  cutOff(cluster);
  await cluster.restart(LATE);
  const startMs = cluster.nowMs;
  await cluster.caughtUp();
  expect(cluster.nowMs).toBe(startMs);
});

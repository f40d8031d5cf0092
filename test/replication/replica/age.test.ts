// The age that replicas report: never below the true staleness, and close to it on a healthy cluster.
import { createCluster } from "@kvorum/testing";
import { expect, test } from "vitest";

const EVENTUAL = { consistency: "eventual" } as const;
const HEARTBEAT_MS = 100;

test.each([10, 50])("age: with a write every %i ms, it is within one round trip and one heartbeat", async (gapMs) => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client("us-east4");
  const roundTripsMs: Record<string, number> = { "us-east4": 2, "europe-west3": 90, "asia-southeast1": 222 };
  const excessesMs: number[] = [];
  for (let elapsedMs = 0; elapsedMs < 3_000; elapsedMs++) {
    if (elapsedMs % gapMs === 0) {
      void kv.set(["a"], elapsedMs).catch(() => {}); // the last ones are in flight when the cluster ends
    }
    await cluster.advance(1);
    if (elapsedMs > 1_500) {
      excessesMs.push(...cluster.status.map((it) => (it.freshnessAgeMs ?? Infinity) - (roundTripsMs[it.region] ?? 0)));
    }
  }
  expect(Math.max(...excessesMs)).toBeLessThan(HEARTBEAT_MS);
});

test.each([
  ["a learner", "asia-southeast1"],
  ["a follower", "us-east4"],
])("age: at %s that has just been cut off, it covers the write that a read misses", async (_, region) => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client("us-east4");
  await kv.set(["price"], 10);
  await cluster.advance(1_000);
  const findStatus = (name?: string) =>
    cluster.status.find((it) => (name ? it.datacenter === name : it.region === region && it.role !== "leader"));
  const name = findStatus()?.datacenter ?? "";
  cluster.partition(region === "us-east4" ? name : region);
  await kv.set(["price"], 12);
  await cluster.advance(700);
  expect(findStatus(name)?.freshnessAgeMs).toBeGreaterThanOrEqual(700);
  expect(findStatus(name)?.freshnessAgeMs).toBeLessThan(1_200);
});

test("age: a read that misses a write on its way reports at least the time since its acknowledgement", async () => {
  await using cluster = await createCluster("deploy");
  const [near, far] = [cluster.client("us-east4"), cluster.client("asia-southeast1")];
  await cluster.advance(1_000);
  await near.set(["price"], 12);
  await cluster.advance(80);
  const { value, provenance } = await far.get(["price"], EVENTUAL);
  expect(value).toBeNull();
  expect(provenance.ageMs).toBeGreaterThanOrEqual(80);
});

test.each([6_000, 3_600_000])("age: it keeps growing at a replica that is cut off for %i ms", async (cutMs) => {
  await using cluster = await createCluster("deploy");
  cluster.partition("asia-southeast1");
  await cluster.client("us-east4").set(["price"], 12);
  await cluster.advance(cutMs);
  const { provenance } = await cluster.client("asia-southeast1").get(["price"], EVENTUAL);
  expect(provenance.ageMs).toBeGreaterThanOrEqual(cutMs);
  expect(provenance.ageMs).toBeLessThan(cutMs + 1_500);
});

test("age: it is infinite at a replica that restarts while it is cut off, and finite after the heal", async () => {
  await using cluster = await createCluster(["us-east-1", "ap-south-1"]);
  const ageMs = async () => (await cluster.client("ap-south-1").get(["price"], EVENTUAL)).provenance.ageMs;
  cluster.partition("ap-south-1");
  await cluster.restart("ap-south-1");
  await cluster.advance(10_000);
  expect(await ageMs()).toBe(Infinity);
  cluster.heal();
  await cluster.advance(10_000);
  expect(await ageMs()).toBeLessThan(2_000);
});

test.each([1, 2, 3])("age: the former primary region keeps up during a planned failover (seed %i)", async (seed) => {
  await using cluster = await createCluster("deploy", { seed });
  const [writer, reader] = [cluster.client("europe-west3"), cluster.client("us-east4")];
  const acknowledgedAtMs: number[] = [];
  const stalenessesMs: number[] = [];
  const failover = cluster.sleepUntil(cluster.nowMs + 1_000).then(() => cluster.failover("europe-west3"));
  for (const endMs = cluster.nowMs + 8_000; cluster.nowMs < endMs; await cluster.sleepUntil(cluster.nowMs + 50)) {
    const { value } = await reader.get<number>(["count"], EVENTUAL);
    stalenessesMs.push(cluster.nowMs - (acknowledgedAtMs[value ?? 0] ?? cluster.nowMs));
    await writer.set(["count"], acknowledgedAtMs.length + 1);
    acknowledgedAtMs.push(cluster.nowMs);
  }
  await failover;
  expect(Math.max(...stalenessesMs)).toBeLessThan(700);
});

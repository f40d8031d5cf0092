import { expect, test } from "vitest";
import { createCluster } from "../emulated/create-cluster.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const TOPOLOGY = {
  name: "two",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["a", "b"] },
    { region: "europe-west3", datacenters: ["eu"] },
  ],
};

test("a month of idle time ends each wait, expiry and delay at its instant", async () => {
  await using cluster = await createCluster(TOPOLOGY);
  const kv = cluster.client("us-east4");
  const startMs = cluster.nowMs;
  const seenAfterMs: Record<string, number> = {};
  const see = (name: string): void => {
    seenAfterMs[name] = Math.round((cluster.nowMs - startMs) / 100) * 100;
  };
  await kv.set(["session"], 1, { expireIn: 29 * DAY_MS });
  await kv.enqueue("reminder", { delay: 7 * DAY_MS });
  void kv.listenQueue(() => see("reminder"));
  const reader = kv.watch([["session"]]).getReader();
  await reader.read();
  void reader.read().then(() => see("expiry"));
  cluster.callAt(startMs + DAY_MS, () => see("timer"));
  void cluster.sleepUntil(startMs + 2 * DAY_MS).then(() => see("sleep"));
  const { leader, status } = cluster;

  await cluster.sleepUntil(startMs + 30 * DAY_MS);
  expect(cluster.nowMs).toBe(startMs + 30 * DAY_MS);
  expect(seenAfterMs).toEqual({ timer: DAY_MS, sleep: 2 * DAY_MS, reminder: 7 * DAY_MS, expiry: 29 * DAY_MS });
  expect(cluster.leader).toBe(leader);
  expect(cluster.status[0]?.term).toBe(status[0]?.term);
});

test("a replica that is cut off ages during a jump, and refuses a bounded read", async () => {
  await using cluster = await createCluster(TOPOLOGY);
  const kv = cluster.client("europe-west3");
  await cluster.until(() => cluster.status[2]?.freshnessAgeMs !== null);
  cluster.pauseShipping("europe-west3");
  const readWithin = async (maxStalenessMs: number) =>
    (await kv.get(["key"], { consistency: { level: "bounded", maxStalenessMs } })).provenance;

  await cluster.advance(30 * MINUTE_MS);
  expect(await readWithin(31 * MINUTE_MS)).toMatchObject({ region: "europe-west3" });
  expect(await readWithin(29 * MINUTE_MS)).toMatchObject({ region: "us-east4" });
  await cluster.advance(7 * DAY_MS - 30 * MINUTE_MS);
  const findSilenceMs = (): number => cluster.datacenters[2]?.status?.silenceMs ?? Number.NaN;
  expect(Math.round(findSilenceMs() / MINUTE_MS)).toBe((7 * DAY_MS) / MINUTE_MS);

  cluster.resumeShipping("europe-west3");
  await cluster.advance(DAY_MS);
  expect(findSilenceMs()).toBeLessThan(2_000);
});

test("until: jumps to its deadline, but not over a condition that reads the clock", async () => {
  await using cluster = await createCluster(TOPOLOGY);
  const startMs = cluster.nowMs;
  await expect(cluster.until(() => false, DAY_MS)).rejects.toMatchObject({ code: "deadline_exceeded" });
  expect(cluster.nowMs - startMs - DAY_MS).toBeLessThanOrEqual(5);

  const second = Math.floor(cluster.wallNowMs / 1000) + 30;
  await cluster.until(() => Math.floor(cluster.wallNowMs / 1000) === second, DAY_MS);
  expect(Math.floor(cluster.wallNowMs / 1000)).toBe(second);
});

// The cluster looks for idle time every 500 ms, and polls a condition every 5 ms. Between the two, the wait is over but still pending.
test.each(["its deadline", "a timer"])("until: no jump follows %s before the next poll", async (end) => {
  await using cluster = await createCluster(TOPOLOGY);
  await cluster.advance(DAY_MS);
  void cluster.advance(30 * DAY_MS);
  for (let offsetMs = 0; offsetMs < 500; offsetMs += 2) {
    await cluster.advance(1);
    const endAtMs = cluster.nowMs + 1_000 + offsetMs;
    let isDone = false;
    cluster.callAt(endAtMs, () => {
      isDone = end === "a timer";
    });
    await cluster.until(() => isDone, end === "a timer" ? DAY_MS : 1_000 + offsetMs).catch(() => undefined);
    expect(cluster.nowMs - endAtMs).toBeLessThanOrEqual(5);
  }
});

test("a handler keeps its message's lease during a long wait", async () => {
  await using cluster = await createCluster(TOPOLOGY);
  const kv = cluster.client("us-east4");
  let deliveries = 0;
  void kv.listenQueue(async () => {
    deliveries += 1;
    await cluster.advance(40_000);
  });
  await kv.enqueue("slow", { delay: DAY_MS });
  await cluster.advance(2 * DAY_MS);
  expect(deliveries).toBe(1);
});

test("a key that is written just after a jump does not expire early, although heartbeats with the old time are in flight", async () => {
  const regions = [{ region: "us-east4", datacenters: ["a", "b", "c"] }];
  await using cluster = await createCluster({ name: "slow", primaryRegion: "us-east4", regions });
  const kv = cluster.client("us-east4");
  cluster.slow("a", "b", 400);
  cluster.slow("a", "c", 400);
  cluster.slow("b", "c", 400);
  for (let i = 0; i < 15; i++) {
    await cluster.advance(DAY_MS);
    await cluster.advance(100 + ((i * 13) % 300));
    await kv.set(["key"], i, { expireIn: 20_000 });
    await cluster.advance(5_000 + i * 37);
    expect((await kv.get(["key"])).value).toBe(i);
  }
});

test("timers that make no call simulate no heartbeats, and the last one is part of the wait", async () => {
  await using cluster = await createCluster(TOPOLOGY);
  await cluster.advance(DAY_MS);
  const countHeartbeats = (): number =>
    cluster.datacenters[0]?.status?.sentMessages.reduce((sum, { heartbeat }) => sum + heartbeat, 0) ?? Number.NaN;
  const heartbeats = countHeartbeats();
  expect(heartbeats).toBeGreaterThan(100);
  let ticks = 0;
  const tick = (): unknown => cluster.callAt(cluster.nowMs + 1_000, () => [ticks++, tick()]);
  tick();
  await cluster.advance(DAY_MS);
  expect(ticks).toBe(86_400);
  expect(countHeartbeats() - heartbeats).toBeLessThan(10);
});

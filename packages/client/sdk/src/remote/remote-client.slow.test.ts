// The remote client against a fake cluster, on virtual time: batching, retries, deadlines and close.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { BadResource } from "../index.ts";
import {
  ATTEMPT_MS_MIN,
  CLIENT_IDLE_MS,
  COMMITS_IN_FLIGHT_BYTES_MAX,
  COMMITS_QUEUED_BYTES_MAX,
  DEADLINE_SWEEP_MS,
  OPERATIONS_IN_FLIGHT_MAX,
  OPERATIONS_QUEUED_MAX,
  PING_TIMEOUT_MS,
  SESSION_IDLE_MS,
} from "../limits.ts";
import { withOwnTimers } from "../testing/own-timers.ts";
import { createThreeRegions, errorOf, open, passing } from "../testing/virtual-client.ts";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

/** Thousands of operations through the state machine take seconds on a busy machine. */
const MANY_OPERATIONS_TIMEOUT_MS = 30_000;

test("packing: operations of one tick share a frame, and a single one is sent immediately", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  const { tookMs } = await passing(kv.get(["a"]));
  expect(tookMs).toBeLessThanOrEqual(37);
  await passing(Promise.all(Array.from({ length: 100 }, (_, i) => kv.set(["k", i], i))));
  expect(cluster.at("asia-southeast1-a").frameSizes).toEqual([1, 100]);
  kv.close();
});

test("admission: at most 1024 operations are in flight, the others follow, and none is lost", {
  timeout: MANY_OPERATIONS_TIMEOUT_MS,
}, async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  await passing(Promise.all(Array.from({ length: 3_000 }, (_, i) => kv.set(["k", i], i))));
  const { frameSizes } = cluster.at("asia-southeast1-a");
  expect(frameSizes).toEqual([1_024, 1_024, 952]);
  expect(cluster.versionstamps.size).toBe(3_000);
  kv.close();
});

test("admission: large commits are paced to the link, and a read overtakes the queued ones", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  const value = new Uint8Array(60_000);
  const sets = Array.from({ length: 200 }, (_, i) => kv.set(["k", i], value));
  const { tookMs } = await passing(kv.get(["a"]));
  expect(tookMs).toBeLessThanOrEqual(37);
  await passing(Promise.all(sets));
  const { frameSizes } = cluster.at("asia-southeast1-a");
  const inOneFlight = Math.ceil(COMMITS_IN_FLIGHT_BYTES_MAX / 60_004);
  expect(frameSizes).toEqual([9 + 1, 18, 36, inOneFlight, 67]);
  kv.close();
});

test("admission: the timeout starts with the in-flight slot, so operations behind a long queue succeed", {
  timeout: MANY_OPERATIONS_TIMEOUT_MS,
}, async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 100 });
  const gets = Promise.all(Array.from({ length: 8_000 }, (_, i) => kv.get([i])));
  const { result, tookMs } = await passing(gets);
  expect(result).toHaveLength(8_000);
  expect(tookMs).toBeGreaterThan(200);
  kv.close();
});

test("admission: a full queue refuses at once", { timeout: MANY_OPERATIONS_TIMEOUT_MS }, async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 100 });
  cluster.at("asia-southeast1-a").health = "paused";
  const gets = Array.from({ length: OPERATIONS_IN_FLIGHT_MAX + OPERATIONS_QUEUED_MAX }, (_, i) => kv.get([i]));
  const results = Promise.allSettled(gets);
  await expect(kv.get(["one too many"])).rejects.toMatchObject({ code: "resource_exhausted" });
  kv.close();
  await results;
});

test("admission: commits that wait are bounded by their bytes too, and refused at once past that", {
  timeout: MANY_OPERATIONS_TIMEOUT_MS,
}, async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 100 });
  cluster.at("asia-southeast1-a").health = "paused";
  const value = new Uint8Array(60_000);
  const refused: unknown[] = [];
  const taken = OPERATIONS_IN_FLIGHT_MAX + Math.ceil(COMMITS_QUEUED_BYTES_MAX / 60_004);
  const sets = Array.from({ length: taken + 100 }, (_, i) =>
    kv.set([i], value).catch((error) => refused.push(error.code)),
  );
  await vi.advanceTimersByTimeAsync(1);
  expect(refused.length).toBeGreaterThanOrEqual(100);
  expect(new Set(refused)).toEqual(new Set(["resource_exhausted"]));
  kv.close();
  await Promise.all(sets);
});

test("fallback: when the nearest dies, in-flight and later operations go to the next nearest", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  const writing = kv.set(["a"], 1);
  await vi.advanceTimersByTimeAsync(5);
  cluster.kill("asia-southeast1-a");
  expect((await passing(writing)).result).toMatchObject({ ok: true });
  expect(kv.connectedDatacenter).toBe("europe-west3-a");
  expect((await passing(kv.get(["a"]))).result).toMatchObject({
    value: 1,
    provenance: { datacenter: "europe-west3-a" },
  });
  kv.close();
});

test("fallback: the nearest is used again once it is back", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  cluster.kill("asia-southeast1-a");
  await passing(kv.set(["a"], 1));
  cluster.at("asia-southeast1-a").health = "up";
  await vi.advanceTimersByTimeAsync(1_500);
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  expect((await passing(kv.get(["a"], { consistency: "eventual" }))).result).toMatchObject({
    provenance: { datacenter: "asia-southeast1-a" },
  });
  kv.close();
});

test("fallback: a datacenter that is frozen, not dead, is left within three seconds", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  await passing(kv.set(["a"], 1));
  cluster.at("asia-southeast1-a").health = "paused";
  const { result, tookMs } = await passing(kv.get(["a"], { consistency: "eventual" }));
  expect(result).toMatchObject({ value: 1, provenance: { datacenter: "europe-west3-a" } });
  expect(tookMs).toBeLessThan(3_000);
  kv.close();
});

test("fallback: an operation that a datacenter cannot carry out is tried at another", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  cluster.at("asia-southeast1-a").refuses = "no_leader";
  const { result } = await passing(kv.set(["a"], 1));
  expect(result).toMatchObject({ ok: true });
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  expect(cluster.at("europe-west3-a").operationsReceived).toHaveLength(1);
  kv.close();
});

test("fallback: when all are down operations wait for the first one that is back", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  for (const { datacenter } of cluster.datacenters) {
    cluster.kill(datacenter);
  }
  const writing = kv.set(["a"], 1);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(kv.connectedDatacenter).toBe(null);
  cluster.at("us-east4-b").health = "up";
  expect((await passing(writing)).result).toMatchObject({ ok: true });
  expect(kv.connectedDatacenter).toBe("us-east4-b");
  kv.close();
});

test("streams: one that is stuck while its node answers pings is replaced, and its datacenter kept", async () => {
  const cluster = createThreeRegions();
  cluster.leader = cluster.at("asia-southeast1-a").datacenter;
  const kv = await open(cluster, { timeoutMs: 10_000 });
  await passing(kv.set(["a"], 1));
  const asia = cluster.at("asia-southeast1-a");
  asia.streamsStuck = true;
  const { result, tookMs } = await passing(kv.set(["a"], 2));
  expect(result).toMatchObject({ ok: true });
  expect(cluster.at("europe-west3-a").operationsReceived).toHaveLength(1);
  expect(tookMs).toBeGreaterThan(4_000);
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  asia.streamsStuck = false;
  await passing(kv.set(["a"], 3));
  expect(asia.operationsReceived).toHaveLength(2);
  kv.close();
});

test("streams: one on which operations only ever time out is replaced", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 500 });
  await passing(kv.set(["a"], 1));
  const asia = cluster.at("asia-southeast1-a");
  asia.streamsStuck = true;
  for (let i = 0; i < 8; i++) {
    expect((await errorOf(kv.get(["a"], { consistency: "eventual" }))).code).toBe("deadline_exceeded");
  }
  asia.streamsStuck = false;
  const frames = asia.frameSizes.length;
  await passing(kv.get(["a"], { consistency: "eventual", timeoutMs: 3_000 }));
  expect(asia.frameSizes.length).toBeGreaterThan(frames);
  kv.close();
});

test("streams: an idle one closes so that the process can exit, and the next operation opens another", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  await passing(kv.set(["a"], 1));
  expect(cluster.sessionsOpen).toBe(1);
  await vi.advanceTimersByTimeAsync(SESSION_IDLE_MS + 2 * DEADLINE_SWEEP_MS);
  expect(cluster.sessionsOpen).toBe(0);
  expect((await passing(kv.get(["a"]))).result).toMatchObject({ value: 1 });
  kv.close();
});

test("idle: a client releases its connections and stops its pings, and its next commit continues its sequence", async () => {
  const cluster = createThreeRegions();
  cluster.at("us-east4-b").health = "paused";
  const [kv] = [await open(cluster), await open(cluster)];
  await passing(kv.set(["a"], 1));
  expect(cluster.connected.size).toBeGreaterThan(0);
  await vi.advanceTimersByTimeAsync(CLIENT_IDLE_MS + 3_000);
  const { pingsReceived } = cluster.at("us-east4-a");
  await vi.advanceTimersByTimeAsync(CLIENT_IDLE_MS);
  expect([cluster.connected.size, cluster.at("us-east4-a").pingsReceived]).toEqual([0, pingsReceived]);
  cluster.kill("asia-southeast1-a");
  expect((await passing(kv.set(["a"], 2))).result).toMatchObject({ ok: true });
  expect(cluster.at("europe-west3-a").operationsReceived).toMatchObject([{ write: { commitId: { sequence: 2 } } }]);
});

test("idle: the first write after the cluster has gone is unreachable, not of unknown outcome", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(CLIENT_IDLE_MS);
  for (const { datacenter } of cluster.datacenters) {
    cluster.kill(datacenter);
  }
  expect((await errorOf(kv.set(["a"], 1))).code).toBe("unreachable");
  kv.close();
});

test("idle: pings to silent datacenters leave gaps, in which a finished program exits", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  // Each falls silent under a read, so that their pings are out of step.
  for (const name of ["asia-southeast1-a", "europe-west3-a"]) {
    cluster.at(name).health = "paused";
    await passing(kv.get(["a"], { consistency: "eventual" }));
    await vi.advanceTimersByTimeAsync(300);
  }
  for (let round = 0; round < 4; round++) {
    await vi.advanceTimersByTimeAsync(1_000);
    const startedAtMs = performance.now();
    while (cluster.pingsInFlight > 0 && performance.now() - startedAtMs <= PING_TIMEOUT_MS) {
      await vi.advanceTimersByTimeAsync(10);
    }
    expect(cluster.pingsInFlight).toBe(0);
  }
  kv.close();
});

test("exactly once: a commit whose response was lost is retried with the same sequence and applied once", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  cluster.at("asia-southeast1-a").answersToLose = 1;
  const { result } = await passing(
    kv
      .atomic()
      .check({ key: ["a"], versionstamp: null })
      .set(["a"], 1)
      .commit(),
  );
  expect(result).toMatchObject({ ok: true, versionstamp: "00000000000000020000" });
  expect(cluster.versionstamps.size).toBe(1);
  const ids = cluster.datacenters
    .flatMap(({ operationsReceived }) => operationsReceived)
    .map((operation) => operation.kind === "commit" && operation.write.commitId);
  expect(ids).toEqual([
    { clientId: kv.clientId, sequence: 1, finishedBelow: 1 },
    { clientId: kv.clientId, sequence: 1, finishedBelow: 1 },
  ]);
  kv.close();
});

test("exactly once: finishedBelow follows the oldest unfinished commit", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  await passing(Promise.all([kv.set(["a"], 1), kv.set(["b"], 2)]));
  await passing(kv.set(["c"], 3));
  const last = cluster.at("asia-southeast1-a").operationsReceived.at(-1);
  expect(last?.kind === "commit" && last.write.commitId).toEqual({
    clientId: kv.clientId,
    sequence: 3,
    finishedBelow: 3,
  });
  kv.close();
});

test("deadline: an unanswered read fails on time, and the error lists the attempts", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 1_000 });
  for (const place of cluster.datacenters) {
    place.refuses = "no_leader";
  }
  const startMs = performance.now();
  const error = await errorOf(kv.get(["a"]));
  expect(performance.now() - startMs).toBeLessThanOrEqual(1_060);
  expect(error.code).toBe("deadline_exceeded");
  expect(error.message).toContain("strong read was not answered within 1000 ms; tried");
  expect(error.message).toContain("asia-southeast1-a (no_leader: asia-southeast1-a refuses)");
  expect(error.message).toContain("europe-west3-a (no_leader: europe-west3-a refuses)");
  kv.close();
});

test("deadline: reads and writes that an overloaded cluster keeps rejecting report the overload", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 1_000 });
  for (const place of cluster.datacenters) {
    place.refuses = "resource_exhausted";
  }
  const [read, write] = await Promise.all([errorOf(kv.get(["a"])), errorOf(kv.set(["a"], 1))]);
  expect([read.code, write.code]).toEqual(["resource_exhausted", "resource_exhausted"]);
  expect(read.message).toContain("was not answered within 1000 ms; tried");
  kv.close();
});

test("deadline: without any live datacenter the error is unreachable and names them all", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 1_000 });
  for (const { datacenter } of cluster.datacenters) {
    cluster.kill(datacenter);
  }
  const error = await errorOf(kv.get(["a"], { consistency: "eventual" }));
  expect(error.code).toBe("unreachable");
  expect(error.message).toContain("eventual read");
  for (const { datacenter } of cluster.datacenters) {
    expect(error.message).toContain(datacenter);
  }
  kv.close();
});

test("deadline: a commit that was sent and never answered is outcome_unknown, one never sent is not", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 500 });
  const asia = cluster.at("asia-southeast1-a");
  asia.health = "paused";
  expect((await errorOf(kv.set(["a"], 1))).code).toBe("outcome_unknown");
  for (const { datacenter } of cluster.datacenters) {
    cluster.kill(datacenter);
  }
  expect((await errorOf(kv.get(["a"]))).code).toBe("unreachable");
  expect((await errorOf(kv.set(["a"], 1))).code).toBe("unreachable");
  kv.close();
});

test("deadline: an attempt gets half of the remaining time, leaving time to try elsewhere", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { timeoutMs: 10_000 });
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.at("asia-southeast1-a").refuses = "no_leader";
  await passing(kv.get(["a"]));
  await passing(kv.get(["a"], { timeoutMs: 800 }));
  const [first] = cluster.at("asia-southeast1-a").operationsReceived;
  const [second, short] = cluster.at("europe-west3-a").operationsReceived;
  expect(first?.timeoutMs).toBe(5_000);
  expect(second?.timeoutMs).toBeLessThan(5_000);
  expect(second?.timeoutMs).toBeGreaterThan(ATTEMPT_MS_MIN);
  expect(short?.timeoutMs).toBe(800);
  kv.close();
});

test("fallback: a datacenter that could not reach the leader is the last choice for a while, but not for eventual reads", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  const asia = cluster.at("asia-southeast1-a");
  const europe = cluster.at("europe-west3-a");
  asia.refuses = "no_leader";
  await passing(kv.set(["a"], 1));
  asia.refuses = null;
  await passing(kv.set(["a"], 2));
  expect([asia.operationsReceived.length, europe.operationsReceived.length]).toEqual([1, 2]);
  expect((await passing(kv.get(["a"], { consistency: "eventual" }))).result).toMatchObject({
    provenance: { datacenter: "asia-southeast1-a" },
  });
  await vi.advanceTimersByTimeAsync(2_000);
  await passing(kv.set(["a"], 3));
  expect([asia.operationsReceived.length, europe.operationsReceived.length]).toEqual([3, 2]);
  kv.close();
});

test("refusals: non-retryable errors are not retried", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  cluster.at("asia-southeast1-a").refuses = "data_corrupt";
  expect((await errorOf(kv.get(["a"]))).code).toBe("data_corrupt");
  expect(cluster.at("asia-southeast1-a").operationsReceived).toHaveLength(1);
  kv.close();
});

test("close: in-flight operations end immediately, a sent commit with an unknown outcome, and no timer is left", () =>
  withOwnTimers(async () => {
    const cluster = createThreeRegions();
    const kv = await open(cluster);
    const results = Promise.allSettled([kv.get(["a"]), kv.set(["a"], 1)]);
    await vi.advanceTimersByTimeAsync(1);
    kv.close();
    const [read, commit] = await results;
    expect(read).toMatchObject({ reason: expect.any(BadResource) });
    expect(commit).toMatchObject({ reason: { code: "outcome_unknown" } });
    expect(kv.connectedDatacenter).toBe(null);
    await vi.advanceTimersByTimeAsync(5_000);
    await cluster.store.stop();
    expect(vi.getTimerCount()).toBe(0);
    expect(cluster.sessionsOpen).toBe(0);
  }));

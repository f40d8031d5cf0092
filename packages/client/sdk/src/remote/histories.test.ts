// The remote client when its addresses lead to several histories, against a fake cluster, on virtual time.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Kv } from "../kv.ts";
import { CLIENT_IDLE_MS } from "../limits.ts";
import { FAKE_HISTORY, FakeCluster } from "../testing/fake-cluster.ts";
import { openFakeKv } from "../testing/open-fake-kv.ts";
import { errorOf, open, passing } from "../testing/virtual-client.ts";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

const RESTORED = "00000000000b";
const [A, B, C, LEARNER] = ["us-east4-a", "us-east4-b", "us-east4-c", "europe-west3-a"];

/** A answers first, and B leads. */
function createCluster(): FakeCluster {
  const cluster = new FakeCluster("us-east4", [
    { datacenter: A, rttMs: 1 },
    { datacenter: B, rttMs: 80 },
    { datacenter: C, rttMs: 90 },
    { datacenter: LEARNER, rttMs: 400 },
  ]);
  cluster.leader = cluster.at(B).datacenter;
  return cluster;
}

function restore(cluster: FakeCluster, names: readonly string[], leader: string | null): void {
  for (const name of names) {
    Object.assign(cluster.at(name), {
      history: RESTORED,
      leaderBelieved: leader,
      isLeaderless: leader === null,
      refuses: leader === null ? "no_leader" : null,
    });
  }
}

test.each([
  ["all addresses", undefined],
  ["only that node's address", [`${A}:1`]],
])("open: a restored node without a leader does not capture a client that has %s", async (_, seeds) => {
  const cluster = createCluster();
  restore(cluster, [A], null);
  const kv = await open(cluster, seeds && { seeds });
  expect((await passing(kv.set(["a"], 1))).result).toMatchObject({ ok: true });
  expect((await passing(kv.get(["a"], { consistency: "eventual" }))).result).toMatchObject({
    provenance: { datacenter: B },
  });
  expect(cluster.at(A).operationsReceived).toEqual([]);
  kv.close();
});

test("open: a client that found only a history without a leader moves to the one that gets a leader", async () => {
  const cluster = createCluster();
  restore(cluster, [A], null);
  for (const name of [B, C, LEARNER]) {
    cluster.kill(name);
  }
  const kv = await open(cluster);
  const writing = kv.set(["a"], 1);
  await vi.advanceTimersByTimeAsync(500);
  cluster.at(B).health = "up";
  expect((await passing(writing)).result).toMatchObject({ ok: true });
  kv.close();
});

test("open: a client that has read from a history stays with it, although it has no leader", async () => {
  const cluster = createCluster();
  restore(cluster, [A], null);
  cluster.at(A).refuses = null;
  for (const name of [B, C, LEARNER]) {
    cluster.kill(name);
  }
  const kv = await open(cluster);
  await passing(kv.get(["a"], { consistency: "eventual" }));
  cluster.at(A).refuses = "no_leader";
  cluster.at(B).health = "up";
  await errorOf(kv.set(["a"], 1));
  expect(cluster.versionstamps.size).toBe(0);
  kv.close();
});

test("open: the client of a restore drill does not follow production's learner while the drill elects a leader", async () => {
  const cluster = createCluster();
  restore(cluster, [A, B, C], null);
  const kv = await open(cluster, { seeds: [`${A}:1`] });
  await errorOf(kv.set(["a"], 1));
  expect(cluster.at(LEARNER).operationsReceived).toEqual([]);
  kv.close();
});

test.each([A, LEARNER])("open: fails and names both histories if %s leads a second one", async (name) => {
  const cluster = createCluster();
  restore(cluster, [name], name);
  const error = await errorOf(openFakeKv(cluster));
  expect(error).toMatchObject({ code: "history_mismatch", retryable: false });
  expect(error.message).toContain(`history ${RESTORED} at ${name} (${name}:1)`);
  expect(error.message).toContain(`history ${FAKE_HISTORY} at`);
});

test("open: an old learner that still names its leader does not count as a second serving history", async () => {
  const cluster = createCluster();
  restore(cluster, [A, B, C], B);
  cluster.at(LEARNER).rttMs = 0;
  const kv = await open(cluster);
  expect(kv.connectedDatacenter).toBe(A);
  kv.close();
});

test("open: with two histories and no leader it waits for an election, or fails and names both", async () => {
  const cluster = createCluster();
  restore(cluster, [A], null);
  cluster.leader = null;
  const error = await errorOf(openFakeKv(cluster));
  expect(error.code).toBe("no_leader");
  expect(error.message).toMatch(new RegExp(`${RESTORED}.*${FAKE_HISTORY}`));
  const opening = open(cluster);
  await vi.advanceTimersByTimeAsync(2_000);
  cluster.leader = cluster.at(B).datacenter;
  const kv = await opening;
  expect(kv.connectedDatacenter).toBe(B);
  kv.close();
});

test("open: a healthy cluster is opened without waiting for seeds in other regions", async () => {
  const { result, tookMs } = await passing(openFakeKv(createCluster()));
  expect(result).toMatchObject({ connectedDatacenter: A });
  expect(tookMs).toBeLessThan(200);
});

/** The errors with which a watch and a listener have ended so far. */
async function startPolls(kv: Kv): Promise<unknown[]> {
  const errors: unknown[] = [];
  const reader = kv.watch([["a"]]).getReader();
  await passing(reader.read());
  for (const poll of [reader.read(), kv.listenQueue(() => undefined)]) {
    poll.catch((error) => errors.push(error));
  }
  await vi.advanceTimersByTimeAsync(2_000);
  return errors;
}

function restart(cluster: FakeCluster, names: readonly string[]): void {
  for (const name of names) {
    cluster.kill(name);
    cluster.at(name).health = "up";
  }
}

const REPLACED = { code: "history_mismatch", retryable: false, message: expect.stringContaining("open a new client") };

test.each([
  ["all nodes", [A, B, C, LEARNER], []],
  ["the voters, while an old learner keeps running", [A, B, C], []],
  ["the learner, while the voters stay down", [LEARNER], [A, B, C]],
])("failed: watches, listeners and calls end when another history has taken over %s", async (_, replaced, dead) => {
  const cluster = createCluster();
  const kv = await open(cluster);
  const errors = await startPolls(kv);
  restart(cluster, replaced);
  restore(cluster, replaced, replaced[0] ?? null);
  for (const name of dead) {
    cluster.kill(name);
  }
  await vi.advanceTimersByTimeAsync(6_000);
  expect(errors).toMatchObject([REPLACED, REPLACED]);
  expect(await passing(kv.set(["a"], 1))).toMatchObject({ result: REPLACED, tookMs: expect.closeTo(0, -1) });
  expect(cluster.sessionsOpen).toBe(0);
  kv.close();
});

test.each([
  ["is down", []],
  ["is down except for one restored node", [A]],
])("failed: watches and listeners keep waiting while the cluster %s", async (_, restored) => {
  const cluster = createCluster();
  const kv = await open(cluster);
  const errors = await startPolls(kv);
  for (const name of [A, B, C, LEARNER]) {
    cluster.kill(name);
  }
  restart(cluster, restored);
  restore(cluster, restored, null);
  await vi.advanceTimersByTimeAsync(2 * CLIENT_IDLE_MS);
  expect(errors).toEqual([]);
  kv.close();
});

test("failed: a second history with a leader does not disturb a client whose own history serves", async () => {
  const cluster = createCluster();
  const kv = await open(cluster);
  const errors = await startPolls(kv);
  restart(cluster, [A]);
  restore(cluster, [A], A);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(errors).toEqual([]);
  expect((await passing(kv.set(["a"], 1))).result).toMatchObject({ ok: true });
  kv.close();
});

test("failed: an idle client's first write is refused without effect, and the client works when its history returns", async () => {
  const cluster = createCluster();
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(CLIENT_IDLE_MS);
  restore(cluster, [A, B, C, LEARNER], B);
  expect(await errorOf(kv.set(["a"], 1))).toMatchObject(REPLACED);
  for (const place of cluster.datacenters) {
    place.history = FAKE_HISTORY;
  }
  await vi.advanceTimersByTimeAsync(3_000);
  expect((await passing(kv.set(["a"], 1))).result).toMatchObject({ ok: true });
  expect(cluster.versionstamps.size).toBe(1);
  kv.close();
});

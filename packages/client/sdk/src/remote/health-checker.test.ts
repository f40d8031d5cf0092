// When a client pings and probes its datacenters, and discovers them again.
import { parseRegion } from "@kvorum/base";
import { expect, test, vi } from "vitest";
import {
  CHECK_ALL_INTERVAL_MS,
  CLIENT_IDLE_MS,
  LATE_MS,
  PING_TIMEOUT_MS,
  RECHECK_MS,
  RECHECK_SOON_MS,
  REMEASURE_MS,
} from "../limits.ts";
import { FAKE_HISTORY } from "../testing/fake-cluster.ts";
import { EVENTUAL_READ, pendingOf, SESSION_READ, WRITE } from "../testing/operations.ts";
import { ASIA, EUROPE, ONE_EACH, REFUSED, RouterHarness, US_A, US_B } from "../testing/router-harness.ts";

const OTHER_HISTORY = "00000000000b";
const DOWN = { status: "down", error: REFUSED } as const;

/** A timeout that is too short to blame any datacenter. */
function requestCheck(harness: RouterHarness): void {
  harness.reportFailure(harness.nearest, WRITE, "deadline_exceeded");
}

async function becomeIdle(harness: RouterHarness): Promise<void> {
  harness.router.lifecycle.sessionsClosed();
  await harness.pass(CLIENT_IDLE_MS + PING_TIMEOUT_MS);
}

test("a healthy cluster gets no call for seconds, and then one measurement and one discovery per period", async () => {
  const harness = await new RouterHarness().start();
  harness.router.pick(EVENTUAL_READ);
  await vi.advanceTimersByTimeAsync(5_000);
  expect([harness.count("ping"), harness.count("probe"), harness.count("discover")]).toEqual([0, 0, 0]);
  await harness.pass(2 * REMEASURE_MS);
  expect(harness.calls("discover")).toEqual({ [US_A]: expect.toBeOneOf([2, 3]) });
  const measurements = expect.toSatisfy((pings: number) => pings >= 3 && pings <= 6);
  expect(harness.calls("ping")).toEqual({
    [ASIA]: measurements,
    [EUROPE]: measurements,
    [US_A]: measurements,
    [US_B]: measurements,
  });
});

test.for([
  ["only eventual reads probes no path", EVENTUAL_READ, {}],
  ["session reads probes every path", SESSION_READ, ONE_EACH],
] as const)("check of all: a client that has made %s", async ([, operation, probes]) => {
  const harness = await new RouterHarness().start();
  harness.router.pick(operation);
  harness.router.pick(EVENTUAL_READ);
  requestCheck(harness);
  expect([harness.calls("ping"), harness.calls("probe")]).toEqual([ONE_EACH, probes]);
});

test("check of all: one that is requested too soon is made once, after the interval", async () => {
  const harness = await new RouterHarness().start();
  requestCheck(harness);
  await harness.pass(300);
  requestCheck(harness);
  await vi.advanceTimersByTimeAsync(CHECK_ALL_INTERVAL_MS - 301);
  expect(harness.calls("ping")).toEqual({});
  await harness.pass(3 * CHECK_ALL_INTERVAL_MS);
  expect(harness.calls("ping")).toEqual(ONE_EACH);
});

test.for([
  ["a replica that agrees on the leader", ASIA, {}, false],
  ["a replica that names another leader", ASIA, { leaderBelieved: US_B }, true],
  ["a replica that is not ready", ASIA, { health: "not_ready", isLeaderless: true }, false],
  ["a leader that is not ready", US_A, { health: "not_ready" }, true],
] as const)("check of all: whether it follows a ping of %s", async ([, name, state, isChecked]) => {
  const harness = await new RouterHarness().start();
  Object.assign(harness.cluster.at(name), state);
  const target = name === ASIA ? harness.nearest : harness.pickForWrite();
  await Promise.all([target.ping(PING_TIMEOUT_MS), harness.pass(250)]);
  expect(EUROPE in harness.calls("ping")).toBe(isChecked);
});

test("check of all: a replica that is known to be cut off starts none by naming another leader", async () => {
  const harness = await new RouterHarness().start();
  harness.cluster.at(ASIA).leaderBelieved = US_B;
  harness.nearest.health.recordLeaderPathFailed();
  await Promise.all([harness.nearest.ping(PING_TIMEOUT_MS), harness.pass(250)]);
  expect(harness.calls("ping")).toEqual({});
});

test.for([
  ["unreachable", RECHECK_SOON_MS],
  ["replica_diverged", RECHECK_MS],
] as const)(
  "recheck: a datacenter that is %s is pinged within %d ms, however many failures follow",
  async ([code, delayMs]) => {
    const harness = await new RouterHarness().start();
    const asia = harness.nearest;
    harness.reportFailure(asia, EVENTUAL_READ, code);
    await harness.pass(0.7 * delayMs);
    expect(harness.nearest.datacenter).toBe(EUROPE);
    harness.reportFailure(asia, EVENTUAL_READ, code);
    await harness.pass(0.3 * delayMs);
    expect(harness.calls("ping")).toHaveProperty(ASIA);
  },
);

test.for([
  ["one datacenter is down, it is pinged every second", [ASIA], [3]],
  ["all are down, each is pinged ten times as often", [ASIA, EUROPE, US_A, US_B], [30]],
] as const)("recheck: while %s", async ([, names, [pings]]) => {
  const harness = await new RouterHarness().start(Object.fromEntries(names.map((name) => [name, DOWN])));
  for (const name of names) {
    harness.cluster.kill(name);
  }
  await harness.pass(3_000);
  expect(harness.calls("ping")).toEqual(Object.fromEntries(names.map((name) => [name, pings])));
});

test("recheck: a client whose nearest datacenter is outside its region measures both again", async () => {
  const harness = await new RouterHarness().start({}, { clientRegion: parseRegion("europe-west3") });
  harness.cluster.at(EUROPE).rttMs = 1;
  await harness.pass(3 * RECHECK_MS);
  expect(harness.calls("ping")).toEqual({ [ASIA]: 3, [EUROPE]: 3 });
  expect(harness.nearest.datacenter).toBe(EUROPE);
});

test("recheck: a failed path is probed until it works", async () => {
  const harness = await new RouterHarness().start();
  const leader = harness.pickForWrite();
  leader.health.recordLeaderPathFailed();
  await harness.pass(RECHECK_MS + 300);
  expect(leader.health.leaderPath).toBe("working");
});

test.for([
  ["an active client pings a datacenter that is down", false, true],
  ["a client without sessions does not, so that its program can exit", true, false],
] as const)("recheck: while another ping is in flight, %s", async ([, isQuiet, isPinged]) => {
  const harness = await new RouterHarness().start({ [EUROPE]: DOWN, [US_B]: DOWN });
  harness.cluster.at(EUROPE).health = "paused";
  harness.cluster.kill(US_B);
  if (isQuiet) {
    harness.router.lifecycle.sessionsClosed();
  }
  await harness.pass(RECHECK_MS);
  await harness.pass(RECHECK_MS);
  expect(US_B in harness.calls("ping")).toBe(isPinged);
  await harness.pass(2 * RECHECK_MS);
  expect(harness.calls("ping")).toHaveProperty(US_B);
});

test("recheck: its timer does not keep the process alive", async () => {
  const harness = new RouterHarness();
  const setTimer = vi.spyOn(globalThis, "setTimeout");
  await harness.start();
  expect(setTimer.mock.results.at(-1)?.value.hasRef()).toBe(false);
  setTimer.mockRestore();
});

test("leader lookup: follows the writes of each interval, and precedes the first write after a pause", async () => {
  const harness = await new RouterHarness().start();
  const lookupsAtWrite = (): number => {
    harness.forgetCalls();
    harness.router.pick(WRITE);
    harness.router.pick(WRITE);
    return harness.count("ping");
  };
  for (const expected of [0, 0]) {
    expect(lookupsAtWrite()).toBe(expected);
    await harness.pass(RECHECK_MS);
    expect(harness.calls("ping")).toEqual({ [US_A]: 1 });
  }
  await harness.pass(2 * RECHECK_MS);
  expect(harness.calls("ping")).toEqual({});
  harness.cluster.leader = EUROPE;
  expect(lookupsAtWrite()).toBe(1);
  await harness.pass(220);
  expect(harness.pickForWrite().datacenter).toBe(EUROPE);
});

test("discovery: only one is in flight, and one that fails does not prevent the next", async () => {
  const harness = await new RouterHarness().start();
  const asia = harness.nearest;
  harness.router.reportDown(asia, REFUSED);
  harness.cluster.at(US_A).health = "paused";
  await harness.pass(RECHECK_SOON_MS);
  expect(harness.calls("discover")).toEqual({ [US_A]: 1 });
  harness.router.reportDown(asia, REFUSED);
  await harness.pass(PING_TIMEOUT_MS - 1);
  expect(harness.calls("discover")).toEqual({});
  await harness.pass(RECHECK_MS + 1);
  expect(harness.calls("discover")).toEqual({ [US_B]: 1 });
});

test("close: ends every connection, probe and timer, and later failures start none", async () => {
  const harness = await new RouterHarness().start();
  const leader = harness.pickForWrite();
  harness.router.reportLate(leader, pendingOf(WRITE));
  harness.router.lifecycle.close();
  expect([harness.calls("close"), harness.calls("disconnect"), harness.cluster.sessionsOpen]).toEqual([
    ONE_EACH,
    {},
    0,
  ]);
  await harness.pass(300);
  expect([harness.calls("disconnect"), vi.getTimerCount()]).toEqual([ONE_EACH, 0]);
  await harness.pass(CHECK_ALL_INTERVAL_MS);
  harness.router.reportDown(leader, REFUSED);
  expect(vi.getTimerCount()).toBe(0);
});

test("idle: a client releases its connections and timers, and its next operation resumes the checks", async () => {
  const harness = await new RouterHarness().start();
  const { router, cluster, nearest } = harness;
  router.pick(SESSION_READ);
  await becomeIdle(harness);
  expect([cluster.connected.size, harness.count("close"), vi.getTimerCount()]).toEqual([0, 0, 0]);
  nearest.health.recordLeaderPathFailed();
  harness.forgetCalls();
  router.lifecycle.operationStarted();
  expect([harness.calls("ping"), harness.calls("probe")]).toEqual([ONE_EACH, ONE_EACH]);
  await harness.pass(REMEASURE_MS + RECHECK_MS);
  expect(harness.calls("discover")).toHaveProperty(US_A);
});

test("idle: an operation after a shorter pause needs no new connection", async () => {
  const harness = await new RouterHarness().start();
  harness.router.lifecycle.sessionsClosed();
  harness.router.lifecycle.operationStarted();
  expect([harness.nearest.health.isConnected, harness.count("ping")]).toEqual([true, 0]);
});

test("reconnecting: a datacenter can be used once its connection is established, before its first response", async () => {
  const harness = await new RouterHarness().start();
  await becomeIdle(harness);
  harness.router.lifecycle.operationStarted();
  expect(harness.nearest.health.isConnected).toBe(false);
  const onChanged = vi.fn();
  void harness.router.whenChanged().then(onChanged);
  harness.onConnected.get(`${ASIA}:1`)?.();
  await harness.pass(0);
  expect([harness.nearest.health.isConnected, onChanged.mock.calls.length]).toEqual([true, 1]);
});

test("reconnecting: a silent datacenter is given up after three round trips and a margin, but the leader is not", async () => {
  const harness = await new RouterHarness().start();
  await becomeIdle(harness);
  const asia = harness.nearest;
  harness.cluster.at(ASIA).health = "paused";
  harness.cluster.at(US_A).health = "paused";
  harness.cluster.at(EUROPE).rttMs = 700;
  harness.router.lifecycle.operationStarted();
  await harness.pass(LATE_MS + 3 * 36 - 1);
  expect(harness.nearest).toBe(asia);
  await harness.pass(1);
  expect(harness.nearest.datacenter).toBe(EUROPE);
  expect(asia.health.reach).toMatchObject({ status: "down", error: { code: "unreachable" } });
  await harness.pass(RECHECK_MS);
  expect([harness.nearest.datacenter, harness.pickForWrite().datacenter]).toEqual([EUROPE, US_A]);
});

test("history: one node with another history has the others measured once, and the client keeps working", async () => {
  const harness = await new RouterHarness().start({ [US_B]: DOWN });
  harness.cluster.at(US_B).history = OTHER_HISTORY;
  await harness.pass(4 * RECHECK_MS);
  expect(harness.calls("ping")).toMatchObject({ [ASIA]: 3, [EUROPE]: 3, [US_A]: 3 });
  expect(harness.router.lifecycle.state.status).toBe("active");
});

function setHistory({ cluster }: RouterHarness, history: string): void {
  for (const place of cluster.datacenters) {
    place.history = history;
  }
}

test("history: the client fails once every node has been examined, and recovers when its history returns", async () => {
  const harness = await new RouterHarness().start();
  const { lifecycle } = harness.router;
  setHistory(harness, OTHER_HISTORY);
  requestCheck(harness);
  await harness.pass(220);
  expect(lifecycle.state.status).toBe("active");
  await harness.pass(1);
  expect(lifecycle.state).toMatchObject({ status: "failed", error: { code: "history_mismatch" } });
  setHistory(harness, FAKE_HISTORY);
  await harness.pass(2 * RECHECK_MS);
  expect(lifecycle.state.status).toBe("quiet");
});

test.for([
  ["active", 200],
  ["failed", 250],
] as const)(
  "history: a client stays %s until a node that has just failed is examined again",
  async ([status, afterMs]) => {
    const harness = await new RouterHarness().start();
    const asia = harness.nearest;
    setHistory(harness, OTHER_HISTORY);
    requestCheck(harness);
    await harness.pass(afterMs);
    harness.cluster.at(ASIA).health = "paused";
    harness.router.reportDown(asia, REFUSED);
    await harness.pass(RECHECK_MS);
    expect(harness.router.lifecycle.state.status).toBe(status);
  },
);

test("history: after an idle period, the first response does not decide that the cluster was replaced", async () => {
  const harness = await new RouterHarness().start();
  await becomeIdle(harness);
  harness.cluster.at(ASIA).history = OTHER_HISTORY;
  harness.router.lifecycle.operationStarted();
  await harness.pass(RECHECK_MS);
  expect(harness.router.lifecycle.state.status).toBe("active");
});

test("history: a client whose history never had a leader does not fail when the voters have another", async () => {
  const harness = new RouterHarness();
  harness.cluster.leader = null;
  await harness.start();
  harness.cluster.at(US_A).history = OTHER_HISTORY;
  harness.cluster.at(US_B).history = OTHER_HISTORY;
  requestCheck(harness);
  await harness.pass(RECHECK_MS);
  expect(harness.router.lifecycle.state.status).toBe("active");
});

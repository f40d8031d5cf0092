// What the router makes of an opening and of the submitter's reports. routing.test.ts tests it together with the submitter.
import { parseRegion } from "@kvorum/base";
import { expect, test, vi } from "vitest";
import { RECHECK_MS } from "../limits.ts";
import {
  BOUNDED_READ,
  EVENTUAL_READ,
  EVENTUAL_WATCH,
  pendingOf,
  readOutcomeFrom,
  SESSION_READ,
  SESSION_WATCH,
  STRONG_READ,
  STRONG_WATCH,
  WRITE,
} from "../testing/operations.ts";
import { ASIA, EUROPE, ONE_EACH, REFUSED, RouterHarness, US_A, US_B } from "../testing/router-harness.ts";

const DOWN = { status: "down", error: REFUSED } as const;

function createWithRtts(rttsMs: Readonly<Record<string, number>>, othersMs: number): RouterHarness {
  const harness = new RouterHarness();
  for (const place of harness.cluster.datacenters) {
    place.rttMs = rttsMs[place.datacenter] ?? othersMs;
  }
  return harness;
}

// Discovery takes one round trip to the seed, ASIA, and a measurement three.
test.for([
  ["until all are measured", { seedMs: 10, othersMs: 12 }, {}, 10 + 36],
  ["twice as long as the first measurement takes", { seedMs: 30, othersMs: 200 }, {}, 30 + 2 * 90],
  ["at least 50 ms after the first measurement", { seedMs: 2, othersMs: 200 }, {}, 2 + 6 + 50],
  ["no longer than its timeout", { seedMs: 30, othersMs: 200 }, { timeoutMs: 150 }, 150],
  ["no longer than what is left of it", { seedMs: 30, othersMs: 200 }, { leftMs: 70 }, 70],
] as const)("open: waits %s", async ([, { seedMs, othersMs }, options, expectedMs]) => {
  const harness = createWithRtts({ [ASIA]: seedMs }, othersMs);
  expect(await harness.open(options)).toBeOneOf([expectedMs, expectedMs + 1]);
  expect(harness.nearest.datacenter).toBe(ASIA);
});

test.for([
  ["waits for a slow seed", [ASIA], {}, 100 + 300],
  ["waits for one seed only", [ASIA, EUROPE], {}, 100 + 300],
  ["waits for a seed no longer than its timeout", [ASIA], { timeoutMs: 250 }, 250],
  ["does not wait for a seed if it names its region", [ASIA], { clientRegion: parseRegion("us-east4") }, 100 + 3 + 50],
] as const)("open: a client on an emulated WAN %s", async ([, seeds, options, expectedMs]) => {
  const harness = createWithRtts({ [ASIA]: 100, [EUROPE]: 900 }, 1);
  harness.cluster.emulatesWan = true;
  expect(await harness.open({ seeds: seeds.map((seed) => `${seed}:1`), ...options })).toBe(expectedMs);
});

test("open: a client on an emulated WAN does not wait for the measurement of a seed that has responded", async () => {
  const harness = createWithRtts({ [ASIA]: 40 }, 1);
  harness.cluster.emulatesWan = true;
  expect(await harness.open()).toBe(40 + 3 + 50);
  expect(harness.nearest.datacenter).toBe(ASIA);
});

test("open: a datacenter that becomes ready within the timeout is used", async () => {
  const harness = createWithRtts({}, 10);
  for (const place of harness.cluster.datacenters) {
    place.health = "not_ready";
  }
  setTimeout(() => Object.assign(harness.cluster.at(EUROPE), { health: "up" }), 50);
  expect(await harness.open()).toBeLessThan(200);
  expect(harness.nearest.datacenter).toBe(EUROPE);
});

test("open: if no datacenter becomes ready, the error names them, and every connection is closed", async () => {
  const harness = new RouterHarness();
  for (const place of harness.cluster.datacenters) {
    place.health = "not_ready";
  }
  await expect(harness.open({ timeoutMs: 300 })).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringContaining(EUROPE),
  });
  expect(harness.calls("close")).toEqual(ONE_EACH);
  expect(vi.getTimerCount()).toBe(0);
});

test("fromView: only the datacenters that the caller has found live are used", async () => {
  const { router, nearest } = await new RouterHarness().start({
    [ASIA]: DOWN,
    [EUROPE]: { status: "unmeasured" },
    [US_B]: DOWN,
  });
  expect([nearest.datacenter, router.isAnyLive]).toEqual([US_A, true]);
  const passedOver = router.describePassedOver(pendingOf(WRITE));
  expect(passedOver).toContain(`${ASIA} (${REFUSED.message})`);
  expect(passedOver).not.toContain(US_A);
});

test("whenChanged: without a reachable datacenter, it resolves when the first has recovered", async () => {
  const harness = await new RouterHarness().start({ [EUROPE]: DOWN, [US_A]: DOWN, [US_B]: DOWN });
  const { router } = harness;
  const onChanged = vi.fn();
  void router.whenChanged().then(onChanged);
  router.reportDown(harness.nearest, REFUSED);
  await harness.pass(135);
  expect([router.nearest, router.pick(WRITE), router.isAnyLive]).toEqual([null, undefined, false]);
  expect(onChanged).not.toHaveBeenCalled();
  await harness.pass(1);
  expect(onChanged).toHaveBeenCalled();
  expect(harness.nearest.datacenter).toBe(ASIA);
});

test.for([
  ["a write", WRITE, { kind: "check_failed", failedChecks: [0] }, { leaderPath: "working", followsLog: false }],
  ["a strong read", STRONG_READ, readOutcomeFrom(US_A, { strong: true }), { leaderPath: "working", followsLog: false }],
  ["a session read", SESSION_READ, readOutcomeFrom(ASIA), { leaderPath: "unknown", followsLog: true }],
  ["an eventual watch", EVENTUAL_WATCH, readOutcomeFrom(ASIA), { leaderPath: "unknown", followsLog: true }],
  ["an eventual read", EVENTUAL_READ, readOutcomeFrom(ASIA), { leaderPath: "unknown", followsLog: false }],
] as const)("reportSuccess: what %s shows about its datacenter", async ([, operation, outcome, expected]) => {
  const { router, nearest } = await new RouterHarness().start();
  router.reportSuccess(nearest, operation, outcome);
  const { leaderPath, followsLog, successes } = nearest.health;
  expect({ leaderPath, followsLog, successes }).toEqual({ ...expected, successes: 1 });
});

test("reportSuccess: makes the choice of a history without a leader final", async () => {
  const harness = new RouterHarness();
  harness.cluster.leader = null;
  const { router, nearest } = await harness.start();
  expect(router.pin.isFinal).toBe(false);
  router.reportSuccess(nearest, EVENTUAL_READ, readOutcomeFrom(ASIA));
  expect(router.pin.isFinal).toBe(true);
});

test.for([
  ["an overload", WRITE, "resource_exhausted", { status: "live", leaderPath: "unknown", pings: 0, discoveries: 0 }],
  ["a short timeout", WRITE, "deadline_exceeded", { status: "live", leaderPath: "unknown", pings: 4, discoveries: 0 }],
  ["a missing leader", WRITE, "no_leader", { status: "live", leaderPath: "failed", pings: 4, discoveries: 1 }],
  [
    "a refused read",
    EVENTUAL_READ,
    "shutting_down",
    { status: "down", leaderPath: "unknown", pings: 3, discoveries: 1 },
  ],
] as const)("reportFailure: what follows from %s", async ([, operation, code, expected]) => {
  const harness = await new RouterHarness().start();
  const target = harness.nearest;
  harness.reportFailure(target, operation, code);
  const { reach, leaderPath } = target.health;
  const pings = harness.count("ping");
  await harness.pass(RECHECK_MS);
  const discoveries = harness.count("discover");
  expect({ status: reach.status, leaderPath, pings, discoveries }).toEqual(expected);
});

test.for([
  ["failed", BOUNDED_READ, false],
  ["failed", WRITE, true],
  ["late", BOUNDED_READ, false],
  ["late", EVENTUAL_READ, true],
] as const)(
  "a %s operation shows that a replica is behind only if it needed recent data (%#)",
  async ([how, operation, followsLog]) => {
    const harness = await new RouterHarness().start();
    const { router, nearest } = harness;
    router.reportSuccess(nearest, BOUNDED_READ, readOutcomeFrom(ASIA));
    if (how === "late") {
      router.reportLate(nearest, pendingOf(operation));
    } else {
      harness.reportFailure(nearest, operation, "no_leader");
    }
    expect(nearest.health.followsLog).toBe(followsLog);
  },
);

test.for([
  ["a write checks all datacenters", WRITE, US_A, true, ONE_EACH],
  ["a read also measures its datacenter", EVENTUAL_READ, ASIA, false, { ...ONE_EACH, [ASIA]: 3 }],
  ["a forwarded poll checks all datacenters", STRONG_WATCH, ASIA, true, ONE_EACH],
  ["a poll at the leader is expected", STRONG_WATCH, US_A, true, {}],
  ["a poll that its replica serves is expected", SESSION_WATCH, ASIA, false, {}],
] as const)("reportLate: %s", async ([, operation, at, mayBeForwarded, pings]) => {
  const harness = await new RouterHarness().start();
  harness.router.reportLate(
    at === ASIA ? harness.nearest : harness.pickForWrite(),
    pendingOf(operation, { mayBeForwarded }),
  );
  await vi.advanceTimersByTimeAsync(700);
  expect(harness.calls("ping")).toEqual(pings);
});

test.for([
  ["a forwarded poll is probed", SESSION_WATCH, ASIA, true, { [ASIA]: 1 }],
  ["a poll that its replica serves is not probed", SESSION_WATCH, ASIA, false, {}],
  ["a poll at the leader is not probed", STRONG_WATCH, US_A, true, {}],
  ["a read is not probed", SESSION_READ, ASIA, true, {}],
] as const)("findReasonToRetry: the path of %s", async ([, operation, at, mayBeForwarded, probes]) => {
  const harness = await new RouterHarness().start();
  const leader = harness.pickForWrite();
  const pending = pendingOf(operation, { mayBeForwarded });
  expect(harness.router.findReasonToRetry(at === ASIA ? harness.nearest : leader, pending)).toBeUndefined();
  expect(harness.calls("probe")).toEqual(probes);
});

test("findReasonToRetry: a poll on a failed path is retried once a probe has found a working one", async () => {
  const harness = await new RouterHarness().start();
  const { router, cluster, nearest } = harness;
  router.pick(SESSION_WATCH);
  cluster.at(ASIA).refuses = "no_leader";
  nearest.health.recordLeaderPathFailed();
  expect(router.findReasonToRetry(nearest, pendingOf(SESSION_WATCH))).toBeUndefined();
  expect(harness.calls("probe")).toEqual(ONE_EACH);
  await harness.pass(300);
  expect(router.findReasonToRetry(nearest, pendingOf(SESSION_WATCH))?.code).toBe("no_leader");
});

test("findReasonToRetry: an operation at a datacenter that is down is retried with that datacenter's error", async () => {
  const { router, nearest } = await new RouterHarness().start();
  router.reportDown(nearest, REFUSED);
  expect(router.findReasonToRetry(nearest, pendingOf(EVENTUAL_READ))).toBe(REFUSED);
});

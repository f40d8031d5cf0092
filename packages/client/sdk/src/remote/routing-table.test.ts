import { KvorumError, parseClientId, parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import { FakeCluster } from "../testing/fake-cluster.ts";
import {
  BOUNDED_READ,
  EVENTUAL_READ,
  pendingOf,
  readOutcomeFrom,
  SESSION_READ,
  STRONG_READ,
  WRITE,
} from "../testing/operations.ts";
import { SYSTEM_CLOCK } from "./client-clock.ts";
import type { DatacenterHealth } from "./datacenter-health.ts";
import { HistoryPin } from "./history-pin.ts";
import { RemoteDatacenter } from "./remote-datacenter.ts";
import { RoutingTable, routeOf } from "./routing-table.ts";

/** A client in Asia. America is the primary region, where `us-b` is nearer than the leader `us-a`. */
const CLUSTER = new FakeCluster("us", [
  { datacenter: "us-a", rttMs: 230 },
  { datacenter: "us-b", rttMs: 220 },
  { datacenter: "europe-a", rttMs: 180 },
  { datacenter: "asia-a", rttMs: 36 },
]);
const CLOCK = { ...SYSTEM_CLOCK, nowMs: () => 0 };

/** What the client has learned about a datacenter. */
type Fact = (health: DatacenterHealth) => void;
type Facts = Readonly<Record<string, readonly Fact[]>>;

const down: Fact = (health) => health.recordDown(new KvorumError("unreachable", "connection refused"));
const cutOff: Fact = (health) => health.recordLeaderPathFailed();
const working: Fact = (health) => health.recordLeaderReached();
const probedIn =
  (durationMs: number): Fact =>
  (health) =>
    health.recordLeaderReached(durationMs);
const hasData: Fact = (health) => health.recordLocalRead(readOutcomeFrom("any-a", { ageMs: null }), 0);
const followsLog: Fact = (health) => health.recordLocalRead(readOutcomeFrom("any-a", { index: 1 }), 0);

const ALL_DOWN = { "us-a": [down], "us-b": [down], "europe-a": [down], "asia-a": [down] };
const ALL_CUT_OFF = { "us-a": [cutOff], "us-b": [cutOff], "europe-a": [cutOff], "asia-a": [cutOff] };

function createTable(facts: Facts, { leader = "us-a" as string | null, clientRegion = "asia" } = {}) {
  const remotes = CLUSTER.datacenters.map(({ datacenter, region, address, rttMs }) => {
    const connection = CLUSTER.connect({ address, clientRegion: null });
    const remote = new RemoteDatacenter({
      datacenter,
      region,
      named: false,
      voter: false,
      connection,
      pin: new HistoryPin(),
    });
    remote.health.recordMeasured(rttMs);
    for (const record of facts[datacenter] ?? []) {
      record(remote.health);
    }
    return remote;
  });
  const table = new RoutingTable(
    remotes,
    { clientId: parseClientId("00".repeat(16)), region: parseRegion(clientRegion) },
    { leader: leader === null ? null : parseDatacenterId(leader), primaryRegion: parseRegion("us") },
  );
  return { table, at: (name: string) => remotes.find(({ datacenter }) => datacenter === name) ?? expect.unreachable() };
}

const namesOf = (remotes: readonly RemoteDatacenter[]) => remotes.map(({ datacenter }) => datacenter);

test("routeOf: only an eventual read is local, and only a write or a strong read must reach the leader", () => {
  const routes = [EVENTUAL_READ, SESSION_READ, BOUNDED_READ, STRONG_READ, WRITE].map(routeOf);
  expect(routes).toEqual(["local", "recent", "recent", "leader", "leader"]);
});

test("ranked: has the reachable datacenters, nearest first", () => {
  expect(namesOf(createTable({ "europe-a": [down] }).table.ranked)).toEqual(["asia-a", "us-b", "us-a"]);
});

test.for([
  ["the nearest is in the client's region", "asia", []],
  ["the client's region has no datacenter", "africa", []],
  ["the nearest is in another region", "us", ["asia-a", "us-b", "us-a"]],
] as const)("doubtful: if %s", ([, clientRegion, expected]) => {
  expect(namesOf(createTable({}, { clientRegion }).table.doubtful)).toEqual(expected);
});

test.for<[string, Facts, boolean]>([
  ["nothing has failed", {}, false],
  ["the leader is down", { "us-a": [down] }, true],
  ["the leader's path has failed", { "us-a": [cutOff] }, true],
  ["the nearest does not reach the leader", { "asia-a": [cutOff] }, true],
  ["only other datacenters have failed", { "us-b": [down], "europe-a": [cutOff] }, false],
])("isDetour: if %s", ([, facts, expected]) => {
  expect(createTable(facts).table.isDetour).toBe(expected);
});

test("an unknown leader is looked for in the primary region, which is no detour", () => {
  const { table } = createTable({}, { leader: null });
  expect(table.choose(WRITE, CLOCK)?.datacenter).toBe("us-b");
  expect(table.isDetour).toBe(false);
});

test.for<[string, Facts, string | undefined]>([
  ["the leader, although another path is faster", { "us-a": [probedIn(900)], "us-b": [probedIn(221)] }, "us-a"],
  ["the leader's region if the leader is down", { "us-a": [down] }, "us-b"],
  ["the nearest if that region is down", { "us-a": [down], "us-b": [down] }, "asia-a"],
  ["an untested path before a failed one", { "us-a": [cutOff], "us-b": [cutOff] }, "asia-a"],
  ["a working path before an untested one", { "us-a": [cutOff], "europe-a": [working] }, "europe-a"],
  [
    "the fastest working path",
    { "us-a": [cutOff], "us-b": [probedIn(400)], "europe-a": [probedIn(270)], "asia-a": [probedIn(300)] },
    "europe-a",
  ],
  [
    "a probed path before one of unknown speed",
    { "us-a": [down], "us-b": [working], "asia-a": [probedIn(300)] },
    "asia-a",
  ],
  ["the leader if every path has failed", ALL_CUT_OFF, "us-a"],
  ["no datacenter if all are down", ALL_DOWN, undefined],
])("choose: a write goes to %s", ([, facts, expected]) => {
  expect(createTable(facts).table.choose(WRITE, CLOCK)?.datacenter).toBe(expected);
});

test("choose: an eventual read stays at the nearest datacenter, even if that is cut off", () => {
  const { table } = createTable({ "asia-a": [cutOff], "europe-a": [working] });
  expect(table.choose(EVENTUAL_READ, CLOCK)?.datacenter).toBe("asia-a");
});

test.for<[string, Facts, string | undefined]>([
  ["the nearest, while its path has not failed", { "europe-a": [working] }, "asia-a"],
  ["a cut-off nearest that follows the log", { "asia-a": [cutOff, followsLog], "europe-a": [working] }, "asia-a"],
  ["a cut-off nearest that has the data", { "asia-a": [cutOff, hasData], "europe-a": [working] }, "asia-a"],
  [
    "a working path before a replica with the data",
    { "asia-a": [cutOff], "europe-a": [hasData], "us-b": [working] },
    "us-b",
  ],
  ["a replica with the data before an untested path", { "asia-a": [cutOff], "us-b": [cutOff, hasData] }, "us-b"],
  [
    "an untested path before one that only follows the log",
    { "asia-a": [cutOff], "europe-a": [cutOff, followsLog] },
    "us-b",
  ],
  ["the nearest if every path has failed", ALL_CUT_OFF, "asia-a"],
  ["no datacenter if all are down", ALL_DOWN, undefined],
])("choose: a session read goes to %s", ([, facts, expected]) => {
  expect(createTable(facts).table.choose(SESSION_READ, CLOCK)?.datacenter).toBe(expected);
});

test.for<[string, Facts, boolean]>([
  ["waits while its path has not failed", { "us-b": [working] }, false],
  ["is retried anywhere if its datacenter is down", { "us-a": [down] }, true],
  ["waits if all datacenters are down", ALL_DOWN, false],
  ["is retried on a working path if its own has failed", { "us-a": [cutOff], "us-b": [working] }, true],
  ["is not retried on an untested path", { "us-a": [cutOff], "us-b": [hasData] }, false],
])("shouldRetry: a late write at the leader %s", ([, facts, expected]) => {
  const { table, at } = createTable(facts);
  expect(table.shouldRetry(at("us-a"), pendingOf(WRITE), CLOCK)).toBe(expected);
});

test.for<[string, Facts, { mayBeForwarded: boolean }, boolean]>([
  ["waits while its path works", { "asia-a": [working] }, { mayBeForwarded: true }, false],
  [
    "waits at a cut-off replica that serves it itself",
    { "asia-a": [cutOff, hasData] },
    { mayBeForwarded: false },
    false,
  ],
  [
    "is retried at a replica that has caught up since it forwarded it",
    { "asia-a": [cutOff, hasData] },
    { mayBeForwarded: true },
    true,
  ],
  [
    "is retried if the replica lacks the data after all",
    { "asia-a": [cutOff], "us-b": [hasData] },
    { mayBeForwarded: false },
    true,
  ],
  ["waits if no other datacenter is known to serve it", { "asia-a": [cutOff] }, { mayBeForwarded: true }, false],
])("shouldRetry: a late session read %s", ([, facts, attempt, expected]) => {
  const { table, at } = createTable(facts);
  expect(table.shouldRetry(at("asia-a"), pendingOf(SESSION_READ, attempt), CLOCK)).toBe(expected);
});

test("shouldRetry: the confirmation of a bookmark needs the leader, so a replica with the data does not serve it", () => {
  const { table, at } = createTable({ "us-a": [cutOff], "us-b": [hasData] });
  expect(table.shouldRetry(at("us-a"), pendingOf({ ...SESSION_READ, ranges: [] }), CLOCK)).toBe(false);
});

// Full disks in a cluster, on virtual time: which replicas continue, which writes are rejected, and recovery.
import { mustExist } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { outOfSpace, type ReplicaSettings, type StateStore } from "@kvorum/replica";
import { MEMORY_MARGIN_BYTES } from "@kvorum/storage";
import { datacentersOf, votersOf } from "@kvorum/wan";
import { expect, test, vi } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const LARGE = "x".repeat(60_000);
const REFUSED = { kind: "failed", code: "disk_full" };
const SHORT_LOG = { logKeptBytesMax: 256 * 1024, checkpointIntervalMsMin: 0 };
const RELAY = "europe-west3-a";
const SIBLING = "europe-west3-b";

test("a full leader: transfers leadership, and no write is rejected", async () => {
  const { cluster, leader, fill, write, recover } = await start();
  await fill(leader);
  await write(leader, 5);
  expect(cluster.leader).not.toBe(leader);
  expect(cluster.statusOf(leader).isDiskFull).toBe(true);
  await recover();
  const events = cluster.eventsOf(leader).filter((event) => event.startsWith("disk_full"));
  expect(events).toEqual(["disk_full_begun {}", "disk_full_ended {}"]);
});

test("a full follower and a full relay: store almost nothing, block no replica, and forward operations", async () => {
  const { cluster, leader, followers, fill, write, pass, recover } = await start(SHORT_LOG);
  const full = [...followers.slice(1), RELAY];
  const { lastIndex } = cluster.statusOf(leader);
  await fill(...full);
  for (const datacenter of full) {
    await write(datacenter, 8);
    await pass(8_000);
    expect(textOf(await cluster.outcomeOf(datacenter, getOperation("key-7", "strong")))).toBe(LARGE);
    expect(textOf(await cluster.outcomeOf(datacenter, getOperation("before", "eventual")))).toBe("kept");
    expect(cluster.statusOf(datacenter).lastIndex).toBeLessThanOrEqual(lastIndex + 1);
  }
  expect(cluster.statusOf(SIBLING).appliedIndex).toBe(cluster.statusOf(leader).commitIndex);
  await recover();
});

test("a full majority: writes are rejected even by a leader with free space", async () => {
  const { cluster, leader, followers, fill, pass, recover } = await start();
  await fill(...followers);
  await pass(10);
  const outcome = await cluster.outcomeOf(leader, setOperation("before", "changed"));
  expect(outcome).toMatchObject({ ...REFUSED, message: expect.stringContaining(followers.join(", ")) });
  await recover();
  expect(textOf(await cluster.outcomeOf(leader, getOperation("before", "strong")))).toBe("kept");
});

test("all disks full: leadership is not passed around, and strong reads survive a leader crash", async () => {
  const { cluster, fill, pass, recover } = await start();
  await fill(...datacentersOf(cluster.topology));
  await pass(1_000);
  const leader = await cluster.untilLeader();
  const { term } = cluster.statusOf(leader);
  await pass(12_000);
  expect(cluster.statusOf(leader).term).toBe(term);
  cluster.crash(leader);
  await pass(10_000);
  expect(textOf(await cluster.outcomeOf(SIBLING, getOperation("before", "strong")))).toBe("kept");
  expect(await cluster.outcomeOf(SIBLING, setOperation("key", "value"))).toMatchObject(REFUSED);
  await recover();
});

test("a checkpoint without free space: is retried, and only then is the log compacted", async () => {
  const { cluster, leader, stateOf, write, pass, recover } = await start(SHORT_LOG);
  const refusal = vi.spyOn(stateOf(leader), "checkpoint").mockRejectedValue(outOfSpace("no space"));
  await write(leader, 10);
  await pass(2_000);
  expect(cluster.statusOf(leader).firstIndex).toBe(1);
  const storage = () => cluster.sim.datacenter(leader).replica?.storage;
  expect(refusal.mock.calls.length).toBeGreaterThan(1);
  expect(storage()).toMatchObject({ checkpointFailures: refusal.mock.calls.length, isCheckpointFailing: true });
  refusal.mockRestore();
  await recover();
  expect(storage()?.isCheckpointFailing).toBe(false);
  expect(cluster.statusOf(leader).firstIndex).toBeGreaterThan(1);
});

test.each(["put", "finish"] as const)("a snapshot without free space to %s: is fetched again", async (step) => {
  const { cluster, leader, stateOf, write, pass, recover } = await start(SHORT_LOG);
  const refuse = (): never => {
    throw outOfSpace("no space");
  };
  const install = { put: () => undefined, finish: async () => undefined, abort: async () => undefined };
  vi.spyOn(stateOf(SIBLING), "beginInstall").mockResolvedValueOnce({ ...install, [step]: refuse });
  cluster.cutOff(SIBLING);
  await write(leader, 20);
  await pass(12_000);
  cluster.heal();
  await recover();
  expect(cluster.eventsOf(SIBLING)).toContainEqual(expect.stringMatching(/^snapshot_failed.*disk_full/));
});

async function start(settings: Partial<ReplicaSettings> = {}) {
  const cluster = new ReplicaCluster({ seed: 5, settings });
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("before", "kept"));
  await cluster.untilCaughtUp();
  const pass = (durationMs: number): Promise<void> => cluster.clock.advance(durationMs);
  const stateOf = (id: string): StateStore => mustExist(cluster.sim.datacenter(id).process?.stores.state, id);
  const write = async (datacenter: string, count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      expect(await cluster.outcomeOf(datacenter, setOperation(`key-${i}`, LARGE))).toMatchObject({ kind: "committed" });
    }
  };
  /** Makes exactly these disks full. */
  const fill = async (...ids: readonly string[]): Promise<void> => {
    for (const datacenter of cluster.sim.datacenters) {
      datacenter.setFreeBytes(ids.includes(datacenter.id) ? 0 : null);
    }
    const isNoticed = (): boolean => ids.every((id) => cluster.statusOf(id).isDiskFull);
    await cluster.clock.runUntil(isNoticed, { withinMs: 1_000, what: "full disks are noticed" });
  };
  const recover = async (): Promise<void> => {
    await fill();
    await pass(2_000);
    await write(await cluster.untilLeader(), 1);
    await cluster.untilCaughtUp();
    expect([cluster.digests.length, cluster.fatal]).toEqual([1, []]);
  };
  const followers = votersOf(cluster.topology).filter((voter) => voter !== leader);
  return { cluster, leader, followers, stateOf, fill, write, pass, recover };
}

test("full disks that are not exhausted: growth is rejected, and deletes and drops commit", async () => {
  const { cluster, leader, pass, recover } = await start();
  for (const datacenter of cluster.sim.datacenters) {
    datacenter.setFreeBytes(MEMORY_MARGIN_BYTES * 0.9);
  }
  await pass(1_000);
  expect(await cluster.outcomeOf(leader, setOperation("more", "x"))).toMatchObject(REFUSED);
  const write = { commitId: null, checks: [], mutations: [{ kind: "delete", key: encodeKey(["before"]) } as const] };
  expect((await cluster.outcomeOf(leader, { kind: "commit", timeoutMs: 5000, write })).kind).toBe("committed");
  const drop = { kind: "drop_database", database: "other", timeoutMs: 5000 } as const;
  expect((await cluster.outcomeOf(leader, drop)).kind).toBe("database_dropped");
  await recover();
});

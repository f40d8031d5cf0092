// Wrong wall clocks among the voters, on virtual time.
import { createWallMs, mustExist } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { Kv } from "@kvorum/sdk";
import { votersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const HOUR_MS = 3_600_000;

async function start() {
  const cluster = new ReplicaCluster({ seed: 3, topology: "local" });
  const leader = await cluster.untilLeader();
  const stepClocks = async (ids: readonly string[], stepMs: number) => {
    for (const id of ids) {
      cluster.sim.datacenter(id).clock.setWall(stepMs);
    }
    await cluster.clock.advance(2_500);
  };
  const setExpiring = (key: string, inMs: number) => {
    const value = { encoding: "bytes", data: Uint8Array.of(120) } as const;
    const expireAtMs = createWallMs(Math.round(cluster.clock.wallNow() + inMs));
    const mutations = [{ kind: "set", key: encodeKey([key]), value, expireAtMs } as const];
    return cluster.outcomeOf(leader, {
      kind: "commit",
      timeoutMs: 5000,
      write: { commitId: null, checks: [], mutations },
    });
  };
  /** Which of a key of 30 minutes and one of a second are there after two seconds. */
  const survivors = async () => {
    await setExpiring("long", HOUR_MS / 2);
    await setExpiring("short", 1_000);
    await cluster.clock.advance(2_000);
    const isThere = async (key: string) =>
      textOf(await cluster.outcomeOf(leader, getOperation(key, "strong"))) !== null;
    return { long: await isThere("long"), short: await isThere("short") };
  };
  return { cluster, leader, stepClocks, survivors };
}

test.each([HOUR_MS, -HOUR_MS])("wall clocks: a leader that is off by %i ms expires keys on time", async (stepMs) => {
  const { leader, stepClocks, survivors } = await start();
  await stepClocks([leader], stepMs);
  expect(await survivors()).toEqual({ long: true, short: false });
});

test("wall clocks: with one voter down, a leader that is ahead of the other expires nothing early", async () => {
  const { cluster, leader, stepClocks, survivors } = await start();
  cluster.crash(
    mustExist(
      votersOf(cluster.topology).find((voter) => voter !== leader),
      "a follower",
    ),
  );
  await cluster.clock.advance(12_000);
  await stepClocks([leader], HOUR_MS);
  expect(await survivors()).toEqual({ long: true, short: false });
});

test("wall clocks: after a write while all were ahead, their correction sets leader time back", async () => {
  const { cluster, leader, stepClocks, survivors } = await start();
  const aheadMs = () => Number(cluster.sim.datacenter(leader).replica?.storage.leaderTimeMs) - cluster.clock.wallNow();
  await stepClocks(votersOf(cluster.topology), HOUR_MS);
  await cluster.outcomeOf(leader, setOperation("any", "x"));
  expect(aheadMs()).toBeGreaterThan(HOUR_MS - 1_000);
  await stepClocks(votersOf(cluster.topology), 0);
  expect(aheadMs()).toBeLessThanOrEqual(0);
  expect(await survivors()).toEqual({ long: true, short: false });
  await cluster.untilCaughtUp();
  expect([cluster.digests.length, cluster.fatal]).toEqual([1, []]);
});

test.for([
  ["the only other voter that is up is", 1],
  ["all voters are", 3],
] as const)("wall clocks: when %s years behind for a while, a delayed message still waits", async ([, count]) => {
  const { cluster, leader, stepClocks } = await start();
  const kv = new Kv({
    submitter: cluster.sim.connect({ region: cluster.topology.primaryRegion, name: "app" }),
    consistency: "strong",
    timeoutMs: 5_000,
  });
  const delivered: unknown[] = [];
  void kv
    .enqueue("later", { delay: 7 * 24 * HOUR_MS })
    .then(() => kv.listenQueue((message) => void delivered.push(message)));
  await cluster.clock.advance(1_000);
  const [wrong = "", absent = ""] = votersOf(cluster.topology).filter((id) => id !== leader);
  const behind = [wrong, absent, leader].slice(0, count);
  await stepClocks(behind, -20 * 365 * 24 * HOUR_MS);
  cluster.crash(absent);
  await cluster.clock.advance(15_000);
  cluster.start(absent);
  await stepClocks(behind, 0);
  void kv.enqueue("now");
  await cluster.clock.advance(10_000);
  expect(delivered).toEqual(["now"]);
  kv[Symbol.dispose]();
});

test.for([HOUR_MS, -HOUR_MS])(
  "wall clocks: a client that is off by %i ms gets the lifetimes that it asks for",
  async (wallOffsetMs) => {
    const { cluster, leader } = await start();
    const submitter = cluster.sim.connect({ region: cluster.topology.primaryRegion, name: "app", wallOffsetMs });
    const kv = new Kv({ submitter, consistency: "strong", timeoutMs: 5_000 });
    void kv.set(["long"], Uint8Array.of(120), { expireIn: HOUR_MS / 2 });
    void kv.set(["short"], Uint8Array.of(120), { expireIn: 1_000 });
    await cluster.clock.advance(2_000);
    const read = async (key: string) => textOf(await cluster.outcomeOf(leader, getOperation(key, "strong")));
    expect([await read("long"), await read("short")]).toEqual(["x", null]);
    kv[Symbol.dispose]();
  },
);

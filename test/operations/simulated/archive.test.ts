// The production archiver on a simulated cluster.

import type { ArchiveNode, ObjectStore } from "@kvorum/backup";
import { Archiver, type ArchiverEvent, verifyArchive } from "@kvorum/backup";
import { createPrng, KvorumError, mustExist } from "@kvorum/base";
import { loadTopology } from "@kvorum/cluster";
import { createSimCluster, type SimCluster } from "@kvorum/sim-cluster";
import { readState } from "@kvorum/transport";
import { expect, test } from "vitest";
import { Bank, epochOf, indexOf, readRestored } from "../../support/archived-bank.ts";

const NEVER = new AbortController().signal;

function nodesOf({ datacenters }: SimCluster): ArchiveNode[] {
  return datacenters.map((own) => {
    const running = () => {
      if (own.replica === null || own.process === null) {
        throw new KvorumError("unreachable", `${own.id} is down`);
      }
      return { replica: own.replica, state: own.process.stores.state };
    };
    return {
      readLog: async ({ fromIndex, archived }) => {
        const { replica } = running();
        if (archived !== null) {
          replica.keepLogAfter(archived.index);
        }
        return { ...replica.readLog(fromIndex), cluster: "sim" };
      },
      readState: () => readState({ cluster: "sim", datacenter: own.id, ...running() }),
    };
  });
}

async function start(seed: number, settings = {}) {
  const sim = await createSimCluster({ topology: loadTopology(".", "deploy"), seed, settings });
  const objects = new Map<string, Uint8Array>();
  const bucket = { isDown: false };
  const store: ObjectStore = {
    location: "memory",
    destination: "memory",
    list: async function* () {
      yield* [...objects.keys()];
    },
    get: async (name) => objects.get(name) ?? null,
    create: async (name, bytes) => {
      if (bucket.isDown) {
        throw new KvorumError("unreachable", "the bucket is down");
      }
      objects.set(name, objects.get(name) ?? bytes);
    },
    remove: async (name) => void objects.delete(name),
  };
  const events: ArchiverEvent[] = [];
  const archive = (retentionMs = 3_600_000): (() => Promise<unknown>) => {
    const stop = new AbortController();
    const options = {
      nodes: nodesOf(sim),
      store,
      clock: { ...sim.clock, wallMs: () => sim.time.clock.wallNow() },
      retentionMs,
      signal: stop.signal,
    };
    const running = new Archiver({ ...options, onEvent: (event) => events.push(event) }).run();
    return () => {
      stop.abort();
      return running;
    };
  };
  const open = (region: string) => sim.openClient({ region: sim.regionNamed(region), name: region, timeoutMs: 5_000 });
  const kv = await open("us-east4");
  await kv.set(["opened"], true);
  const wait = (ms: number) => sim.clock.sleepUntil(sim.clock.nowMs() + ms, NEVER);
  const now = () => new Date(sim.time.clock.wallNow()).toISOString();
  return { sim, objects, bucket, store, events, archive, open, kv, wait, now, [Symbol.asyncDispose]: sim.close };
}

test("archive: restores equal the history through crashes and a forced failover", { tags: ["full"] }, async () => {
  const seed = 1;
  await using run = await start(seed);
  const { sim, kv, store, wait } = run;
  const [bank, random] = [new Bank(), createPrng(seed, "bank")];
  let stop = run.archive(70_000);
  await wait(1_500);
  await bank.transfer(kv, random, 100);
  await stop();
  const leader = sim.datacenter(mustExist((await sim.status()).leader ?? undefined, "the leader"));
  await leader.kill();
  await bank.transfer(kv, random, 50);
  stop = run.archive();
  await wait(400);
  const stopSecond = run.archive();
  await leader.start();
  await bank.transfer(kv, random, 500);
  sim.network.change({
    changes: ["europe-west3", "asia-southeast1"].map((to) => ({
      from: "us-east4",
      to,
      bothWays: true,
      partitioned: true,
    })),
  });
  await bank.transfer(kv, random, 10);
  await wait(2_000);
  await Promise.all(sim.datacenters.filter(({ region }) => region === "us-east4").map((own) => own.kill()));
  await sim.failOver({ to: sim.regionNamed("europe-west3"), force: true });
  await bank.transfer(await run.open("europe-west3"), random, 100);
  await wait(3_000);
  await Promise.all([stop(), stopSecond()]);

  const forkIndex = (sim.statuses[0]?.lineage.at(-1)?.startIndex ?? 0) - 1;
  const all = [...bank.commits.keys()].sort();
  const discarded = all.filter((one) => epochOf(one) === 0 && indexOf(one) > forkIndex);
  expect(discarded.length).toBeGreaterThan(10);
  const drawn = Array.from({ length: 20 }, () => all[Math.floor(random.float() * all.length)]);
  for (const target of [...drawn, discarded[0], discarded.at(-1), all.at(-1)]) {
    await bank.expectRestored(store, mustExist(target, "a target"), forkIndex);
  }
  expect(await verifyArchive(store, NEVER)).toMatchObject({ problems: [] });
});

test("archive: past the log's cap it records a gap, and a target in it is refused with the nearest points", {
  tags: ["full"],
}, async () => {
  await using run = await start(1, { logKeptBytesMax: 200_000, checkpointIntervalMsMin: 0 });
  const { kv, store, wait, bucket, events } = run;
  const stop = run.archive();
  const write = async (count: number) => {
    const versionstamps = [];
    for (let i = 0; i < count; i++) {
      versionstamps.push((await kv.set(["key"], new Uint8Array(1_000).fill(i))).versionstamp);
      await wait(10);
    }
    return versionstamps;
  };
  await wait(1_500);
  bucket.isDown = true;
  const [kept] = await write(140);
  bucket.isDown = false;
  await wait(3_000);
  expect(events.filter(({ kind }) => kind === "gap")).toEqual([]);

  bucket.isDown = true;
  const lost = await write(1_000);
  expect(Math.max(...run.sim.statuses.map(({ logBytes }) => logBytes))).toBeLessThan(400_000);
  bucket.isDown = false;
  await wait(8_000);
  const [after] = await write(1);
  await wait(2_000);
  await stop();
  expect(events.filter(({ kind }) => kind === "gap")).toHaveLength(1);
  for (const versionstamp of [kept, after]) {
    expect((await readRestored(store, versionstamp, [])).entries).toContainEqual(
      expect.objectContaining({ versionstamp }),
    );
  }
  await expect(readRestored(store, lost[500], [])).rejects.toThrow(/cannot be restored.*nearest: \w{20} .* and \w{20}/);
  expect(await verifyArchive(store, NEVER)).toMatchObject({ problems: [] });
});

test("archive: retention keeps every time of its period, also those at which the cluster was idle", async () => {
  await using run = await start(1);
  const { kv, store, wait, now } = run;
  const stop = run.archive(70_000);
  const times = [];
  for (let second = 0; second < 200; second += 2) {
    await (second < 180 && kv.set(["counter", "n"], second));
    await wait(1_000);
    times.push({ time: now(), value: Math.min(second, 178), atMs: run.sim.clock.nowMs() });
    await wait(1_000);
  }
  await wait(6_000);
  await stop();
  const promised = times.filter(({ atMs }) => atMs >= run.sim.clock.nowMs() - 70_000);
  for (const { time, value } of promised.filter((_, i) => i % 4 === 0)) {
    expect((await readRestored(store, time, ["counter"])).entries).toMatchObject([{ value }]);
  }
  await expect(readRestored(store, times[40]?.time, [])).rejects.toThrow("cannot be restored");
  await wait(60_000);
  await expect(readRestored(store, now(), [])).rejects.toThrow("cannot be restored");
  expect([...run.objects.keys()].filter((name) => name.includes("/log/")).length).toBeLessThan(45);
  expect(await verifyArchive(store, NEVER)).toMatchObject({ problems: [] });
});

test("archive: verify names each missing or damaged object, and a restore that needs one fails", async () => {
  await using run = await start(1);
  const { objects, store } = run;
  const stop = run.archive();
  for (let i = 0; i < 6; i++) {
    await run.wait(1_500);
    await run.kv.set(["key", i], i);
  }
  await run.wait(1_500);
  await stop();
  const [, damaged = "", , missing = "", next = ""] = [...objects.keys()].filter((name) => name.includes("/log/"));
  objects.get(damaged)?.fill(7, 20, 21);
  await expect(readRestored(store, undefined, [])).rejects.toThrow(`${damaged} in memory is damaged`);
  objects.delete(missing);
  await expect(readRestored(store, undefined, [])).rejects.toThrow(`missing, before ${next}`);
  const part = [...objects.keys()].find((name) => name.endsWith("part-0")) ?? "";
  objects.delete(part);
  expect((await verifyArchive(store, NEVER)).problems).toEqual([
    expect.stringContaining(`missing, before ${next}`),
    `${part} in memory is missing`,
    expect.stringContaining(`${damaged} in memory is damaged`),
    expect.stringContaining("has no complete base"),
  ]);
});

test("archive: paused timers expire no key and deliver no message", async () => {
  await using run = await start(1, { pausesTimers: true });
  const delivered: unknown[] = [];
  void run.kv.listenQueue((message) => void delivered.push(message)).catch(() => undefined);
  await run.kv.set(["expiring"], 1, { expireIn: 100 });
  await run.kv.enqueue("message");
  await run.wait(30_000);
  expect([(await run.kv.get(["expiring"])).value, delivered]).toEqual([1, []]);
});

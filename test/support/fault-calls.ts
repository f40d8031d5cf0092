// The contract of the fault methods. It runs on both test clusters: simulated, and in containers.
import type { StartedKvorumCluster } from "@kvorum/testcontainers";
import { createTopology, type Topology } from "@kvorum/wan";
import type { EmulatedCluster } from "kvorum/testing";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

type TestCluster = EmulatedCluster | StartedKvorumCluster;

const [US, EUROPE] = ["us-east4", "europe-west3"];
const LONG_TIMEOUT = { timeoutMs: 30_000 };

/** A datacenter on each side of the ocean. */
export const TWO_REGIONS = createTopology(
  {
    name: "two-regions",
    primaryRegion: US,
    regions: [US, EUROPE].map((region) => ({ region, datacenters: [`${region}-a`] })),
  },
  { source: import.meta.filename },
);

/** Shared by the tests of one file. */
let cluster: TestCluster;

export function testFaultCalls(name: string, open: (topology: Topology) => Promise<TestCluster>): void {
  beforeAll(async () => {
    cluster = await open(TWO_REGIONS);
  });
  afterEach(() => cluster.heal());
  afterAll(() => cluster[Symbol.asyncDispose]());
  testSettings(name);
  testLag(name);
  testOutages(name);
}

function testSettings(name: string): void {
  test(`${name}: each link method makes its change, and heal() removes it`, async () => {
    const calls: readonly (readonly [() => unknown, object])[] = [
      [() => cluster.partition(EUROPE), { to: null, bothWays: true, partitioned: true }],
      [() => cluster.isolate(EUROPE), { to: null, partitioned: true }],
      [() => cluster.partition(US, EUROPE, { oneWay: true }), { bothWays: false }],
      [() => cluster.slow(US, EUROPE, 400), { rttMs: 400 }],
      [() => cluster.slow(EUROPE, null, { rttMs: 300 }), { rttMs: 300 }],
      [() => cluster.loss(US, EUROPE, { percent: 5, oneWay: true }), { lossPercent: 5, bothWays: false }],
      [() => cluster.bandwidth(US, EUROPE, 1e6), { bandwidthBytesPerSecond: 1e6, bothWays: true }],
    ];
    for (const [inject, change] of calls) {
      await inject();
      expect(activeLinks()).toMatchObject([change]);
      await cluster.heal();
    }
  });

  test(`${name}: a wrong argument is refused, and changes nothing`, async () => {
    const calls: readonly (readonly [() => unknown, string])[] = [
      [() => cluster.slow(US, EUROPE, {} as never), "rttMs"],
      [() => cluster.slow(US, EUROPE, "400" as never), 'found "400"'],
      [() => cluster.slow(US, EUROPE, Number.NaN), "found NaN"],
      [() => cluster.loss(US, EUROPE, 101), "percent"],
      [() => cluster.slowDisk(US, 10_001), "flushMs"],
      [() => cluster.lag(EUROPE, "11m"), 'found "11m"'],
      [() => cluster.lag(EUROPE, undefined as never), "found undefined"],
      [() => cluster.lag("Virginia", "pause"), "primary region"],
      [() => cluster.partition(US, US), "two ends"],
      [() => cluster.partition(US, "mars"), 'no region or datacenter "mars"'],
      [() => cluster.heal("mars"), 'no region or datacenter "mars"'],
      [() => cluster.kill("us-east4-z"), 'no region or datacenter "us-east4-z"'],
    ];
    for (const [call, text] of calls) {
      const error = { code: "invalid_argument", message: expect.stringContaining(text) };
      await expect(async () => await call()).rejects.toMatchObject(error);
    }
    expect(activeLinks()).toEqual([]);
  });

  test(`${name}: restart() restarts a running node, which keeps its faults`, async () => {
    using kv = await cluster.client(US, LONG_TIMEOUT);
    await kv.set(["a"], 1);
    const term = await latestTerm();
    await cluster.slowDisk(US, 100);
    await cluster.adversary(60_000);
    await cluster.restart(US);
    await kv.set(["a"], 2);
    expect(await latestTerm()).toBeGreaterThan(term);
    expect(await durationMsOf(() => kv.set(["a"], 3))).toBeGreaterThan(95);
    expect((await kv.get(["a"], { consistency: "eventual" })).value).not.toBe(3);
    await cluster.adversary(null);
  });

  test(`${name}: a slow link delays strong reads`, async () => {
    using far = await cluster.client(EUROPE, LONG_TIMEOUT);
    await cluster.slow(US, EUROPE, 300);
    expect(await durationMsOf(() => far.get(["a"]))).toBeGreaterThan(290);
  });

  test(`${name}: a partition lasts across a restart, until heal()`, async () => {
    using far = await cluster.client(EUROPE, LONG_TIMEOUT);
    await cluster.partition(US, EUROPE);
    await cluster.restart(US);
    await expect(far.get(["a"], { timeoutMs: 2_000 })).rejects.toMatchObject({ retryable: true });
    await cluster.heal();
    await far.get(["a"]);
  });
}

function testLag(name: string): void {
  test(`${name}: write, pause, write, read gives the first value, and the second after heal() and caughtUp()`, async () => {
    using kv = await cluster.client(US, LONG_TIMEOUT);
    using far = await cluster.client(EUROPE, { consistency: "eventual", ...LONG_TIMEOUT });
    await cluster.caughtUp();
    for (let round = 0; round < 5; round++) {
      await kv.set(["price"], `first ${round}`);
      await cluster.lag("Frankfurt", "pause");
      await kv.set(["price"], `second ${round}`);
      expect((await far.get(["price"])).value).toBe(`first ${round}`);
      // The region's own write takes a round trip, so the second value has arrived.
      await far.set(["wait"], 1);
      await cluster.caughtUp();
      expect((await far.get(["price"])).value).toBe(`first ${round}`);
      await cluster.heal("Frankfurt");
      await cluster.caughtUp();
      expect((await far.get(["price"])).value).toBe(`second ${round}`);
    }
  });

  test(`${name}: a replica that is down gets a lag when it returns, and caughtUp() waits for that lag`, async () => {
    using kv = await cluster.client(US, LONG_TIMEOUT);
    await cluster.kill(EUROPE);
    await cluster.lag(EUROPE, "1s");
    await cluster.caughtUp();
    await cluster.restart(EUROPE);
    await cluster.caughtUp();
    const durationMs = await durationMsOf(() => kv.set(["price"], 1).then(() => cluster.caughtUp()));
    expect(durationMs).toBeGreaterThan(995);
  });

  test(`${name}: a replica that is cut off counts the entries that it lacks, and caughtUp() names it`, async () => {
    using kv = await cluster.client(US, LONG_TIMEOUT);
    await cluster.caughtUp();
    await cluster.partition(EUROPE);
    await kv.set(["price"], 1);
    const statuses =
      "links" in cluster
        ? [cluster.status[1], cluster.datacenters[1]?.status]
        : [(await cluster.status()).datacenters[1]?.node, await cluster.datacenters[1]?.status()];
    expect(statuses).toMatchObject([{ lagEntries: 1 }, { lagEntries: 1 }]);
    const error = { code: "deadline_exceeded", message: `${EUROPE}-a did not catch up within 2s` };
    await expect(cluster.caughtUp(2_000)).rejects.toMatchObject(error);
  });
}

function testOutages(name: string): void {
  const outages = {
    "partition() until heal()": [() => cluster.partition(US, EUROPE), () => cluster.heal()],
    "disconnect() until reconnect()": [() => cluster.disconnect(EUROPE), () => cluster.reconnect(EUROPE)],
    "disconnect() until heal()": [() => cluster.disconnect(EUROPE), () => cluster.heal()],
    "disconnect() until heal(place)": [() => cluster.disconnect(EUROPE), () => cluster.heal(EUROPE)],
  } as const;
  for (const [title, [inject, undo]] of Object.entries(outages)) {
    test(`${name}: a replica serves stale data after ${title}`, async () => {
      using kv = await cluster.client(US, LONG_TIMEOUT);
      using far = await cluster.client(EUROPE, { consistency: "eventual", ...LONG_TIMEOUT });
      await inject();
      await kv.set([title], "new");
      // These writes take a round trip each, or their timeout: long enough for the entry to arrive, if it could.
      await far.set(["wait"], 1, { timeoutMs: 500 }).catch(() => {});
      await far.set(["wait"], 2, { timeoutMs: 500 }).catch(() => {});
      expect(await far.get([title])).toMatchObject({ value: null, provenance: { region: EUROPE } });
      await undo();
      await expectReplicated(async () => (await far.get([title])).value, "new");
    });
  }

  test(`${name}: process faults may be repeated, and a stopped region's clients are served by another`, async () => {
    for (const method of ["resume", "pause", "pause", "resume", "reconnect", "stop", "stop", "kill"] as const) {
      await cluster[method](EUROPE);
    }
    using far = await cluster.client(EUROPE, { consistency: "eventual", ...LONG_TIMEOUT });
    await far.set(["b"], 1);
    expect((await far.get(["b"])).provenance.region).toBe(US);
    await cluster.wipe(EUROPE);
    using back = await cluster.client(EUROPE, { consistency: "eventual", ...LONG_TIMEOUT });
    await expectReplicated(async () => (await back.get(["b"])).value, 1);
  });
}

function activeLinks(): readonly object[] {
  return "links" in cluster ? cluster.links : cluster.linkChanges;
}

async function latestTerm(): Promise<number> {
  const nodes = "links" in cluster ? cluster.status : (await cluster.status()).datacenters.map(({ node }) => node);
  return Math.max(...nodes.map((node) => node?.term ?? 0));
}

async function durationMsOf(call: () => Promise<unknown>): Promise<number> {
  const nowMs = (): number => ("nowMs" in cluster ? cluster.nowMs : performance.now());
  const startedAtMs = nowMs();
  await call();
  return nowMs() - startedAtMs;
}

async function expectReplicated(read: () => Promise<unknown>, value: unknown): Promise<void> {
  await cluster.caughtUp();
  await expect.poll(read, { timeout: 30_000 }).toBe(value);
}

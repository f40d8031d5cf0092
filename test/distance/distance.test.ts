// The effect of latency on real processes and connections, and that the emulated WAN matches it.
import type { Kv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Distance, DistantCluster } from "./distant-cluster.ts";
import { FAR, LINKS, MIDDLE, NEAR } from "./links.ts";
import { differencesOf, Measurements } from "./measurements.ts";

const VALUE = new Uint8Array(60_000);
const MEGABYTE = 1_000_000;
/** Sequential writes per round and region. */
const SINGLE_WRITES = 10;
const ROUNDS_MIN = 3;
/** A busy machine needs more rounds to get one undisturbed sample of each metric. */
const ROUNDS_MAX = 12;
const DIFFERENCE_MAX = 0.2;

let cluster: DistantCluster;

beforeAll(async () => {
  cluster = await DistantCluster.start(LINKS);
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

test("distance: emulated links match real ones in throughput, latency, lag and reconnection time", async () => {
  const clients = new Map<string, Kv>();
  for (const region of [NEAR, MIDDLE, FAR]) {
    clients.set(region, await cluster.openKv(region));
  }
  const measured = { relayed: new Measurements(), emulated: new Measurements() };
  const isAlike = (): boolean => differencesOf(measured).every(({ difference }) => difference <= DIFFERENCE_MAX);
  for (let round = 1; round <= ROUNDS_MIN || (round <= ROUNDS_MAX && !isAlike()); round++) {
    for (const distance of ["relayed", "emulated"] satisfies Distance[]) {
      await cluster.setDistance(distance);
      await measure(clients, measured[distance]);
    }
  }
  console.table(differencesOf(measured));
  expect(differencesOf(measured).filter(({ difference }) => difference > DIFFERENCE_MAX)).toEqual([]);
  for (const kv of clients.values()) {
    kv.close();
  }
});

for (const [size, tags] of [
  [4, []],
  [64, ["full"]],
] as const) {
  test(`distance: none of ${size} MB is lost when connections break midway, and replication resumes`, {
    tags: [...tags],
  }, async () => {
    await cluster.setDistance("relayed");
    const kv = await cluster.openKv(FAR);
    const writes = Math.ceil((size * MEGABYTE) / VALUE.length);
    let acknowledged = 0;
    const write = async (i: number): Promise<void> => {
      await kv.atomic().set(["burst", size, i], VALUE).sum(["written", size], 1n).commit();
      acknowledged += 1;
      if (acknowledged === Math.ceil(writes / 2)) {
        cluster.breakConnections();
      }
    };
    await Promise.all(Array.from({ length: writes }, (_, i) => write(i)));
    await cluster.untilEqual();
    expect(await kv.get(["written", size])).toMatchObject({ value: { value: BigInt(writes) } });
    kv.close();
  });
}

async function measure(clients: ReadonlyMap<string, Kv>, figures: Measurements): Promise<void> {
  const indexBefore = await cluster.untilEqual();
  for (const [region, kv] of clients) {
    for (let i = 0; i < SINGLE_WRITES; i++) {
      await figures.time(`latency from ${region}`, () => kv.set(["single"], i));
    }
  }
  const indexes = Array.from({ length: (await cluster.untilEqual()) - indexBefore }, (_, i) => indexBefore + 1 + i);
  figures.addLags(await cluster.traceEntries(indexes));
  const far = clients.get(FAR);
  const burst = Array.from({ length: Math.ceil((4 * MEGABYTE) / VALUE.length) }, (_, i) => i);
  await figures.time("4 MB from far", () => Promise.all(burst.map((i) => far?.set(["burst", i], VALUE))));
  // After every second loss the client falls back to a node whose own connection is broken, and waits for a timeout there.
  for (let loss = 0; loss < 2; loss++) {
    for (let i = 0; i < SINGLE_WRITES / 2; i++) {
      await far?.set(["single"], i);
    }
    await cluster.untilEqual();
    cluster.breakConnections();
    await figures.time("first write from far after a loss", () => far?.set(["single"], "again"));
  }
}

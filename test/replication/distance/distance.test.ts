// The effect of latency on real processes and connections, and that the emulated WAN matches it.
import type { Kv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, test } from "vitest";
import { DistantCluster } from "./distant-cluster.ts";
import { FAR, LINKS, MIDDLE, NEAR } from "./links.ts";
import { expectAlike, type Measurements } from "./measurements.ts";

const VALUE = new Uint8Array(60_000);
const MEGABYTE = 1_000_000;
/** Sequential writes per round and region. */
const SINGLE_WRITES = 10;
const CONNECTIONS_PER_ROUND = 3;

let cluster: DistantCluster;

beforeAll(async () => {
  cluster = await DistantCluster.start(LINKS);
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

test("distance: emulated links match real ones in throughput, latency, lag and connection time", async () => {
  const clients = new Map<string, Kv>();
  for (const region of [NEAR, MIDDLE, FAR]) {
    clients.set(region, await cluster.openKv(region));
  }
  await expectAlike({ roundsMin: 3, differenceMax: 0.2 }, async (distance, measurements) => {
    await cluster.setDistance(distance);
    await measure(clients, measurements);
  });
  for (const kv of clients.values()) {
    kv.close();
  }
});

for (const size of [4, 64]) {
  test(`distance: none of ${size} MB is lost when connections break midway, and replication resumes`, async () => {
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

async function measure(clients: ReadonlyMap<string, Kv>, measurements: Measurements): Promise<void> {
  const indexBefore = await cluster.untilEqual();
  for (const [region, kv] of clients) {
    for (let i = 0; i < SINGLE_WRITES; i++) {
      await measurements.time(`latency from ${region}`, () => kv.set(["single"], i));
    }
  }
  const indexes = Array.from({ length: (await cluster.untilEqual()) - indexBefore }, (_, i) => indexBefore + 1 + i);
  measurements.addLags(await cluster.traceEntries(indexes));
  const far = clients.get(FAR);
  const burst = Array.from({ length: Math.ceil((4 * MEGABYTE) / VALUE.length) }, (_, i) => i);
  await measurements.time("4 MB from far", () => Promise.all(burst.map((i) => far?.set(["burst", i], VALUE))));
  // The SDK's first write after a reset cannot be compared: it takes 0.4 to 2 s, depending on the node that the client falls back to.
  for (let i = 0; i < CONNECTIONS_PER_ROUND; i++) {
    measurements.add("first call on a connection from far", await cluster.timeFirstCall(FAR, "near-a"));
  }
}

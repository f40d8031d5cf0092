// Applies each kind of advice of `kvorum dev` to an example, for a client in Singapore on a simulated cluster.
import { readFileSync } from "node:fs";
import { setImmediate as nextIteration } from "node:timers/promises";
import { parseRegion } from "@kvorum/base";
import type { CallEvent, RequestEvent } from "@kvorum/profile";
import { Profiler } from "@kvorum/profile/profiler";
import { realTime } from "@kvorum/runtime";
import { Kv } from "@kvorum/sdk";
import { createSimCluster } from "@kvorum/sim-cluster";
import { topologyFrom } from "@kvorum/wan";
import { findRaces } from "kvorum/testing";
import { expect, test, vi } from "vitest";
import { RequestRecorder } from "../../../packages/applications/preload/src/dev/request-recorder.ts";

type Handler = (kv: Kv) => Promise<unknown>;

const IDS = Array.from({ length: 24 }, (_, i) => i);
const FEW = IDS.slice(0, 3);
const valuesOf = (entries: readonly { value: unknown }[]) => entries.map(({ value }) => value);
const listOf = async (kv: Kv, prefix: (string | number)[], batchSize = 100) =>
  valuesOf(await Array.fromAsync(kv.list({ prefix }, { batchSize, limit: 1_000 })));

/** Changes every key that the examples read, in one commit. */
async function fill(kv: Kv, value: string): Promise<void> {
  const write = kv.atomic().set(["a"], value).set(["b"], value);
  await IDS.reduce((all, id) => all.set(["row", id], value).set(["shelf", id, "book"], value), write).commit();
}

async function sequentially<T>(ids: readonly number[], call: (id: number) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (const id of ids) {
    results.push(await call(id));
  }
  return results;
}

async function profile(handler: Handler, topology = topologyFrom("deploy")) {
  const region = "asia-southeast1";
  const cluster = await createSimCluster({ topology, seed: 1 });
  const nowMs = () => cluster.time.clock.now();
  const spies = [
    vi.spyOn(realTime, "nowMs").mockImplementation(nowMs),
    vi.spyOn(realTime, "wallNowMs").mockImplementation(nowMs),
  ];
  try {
    const events: CallEvent[] = [];
    const ends: RequestEvent[] = [];
    const recorder = new RequestRecorder(
      (event) => (event.kind === "request" ? ends.push(event) : events.push(event)),
      { own: region, primary: "us-east4" },
    );
    const seeds = topology.regions.flatMap(({ datacenters }) => datacenters);
    const parts = {
      submitter: cluster.connect({ region: parseRegion(region), seeds, name: "user" }),
      consistency: "strong",
      timeoutMs: 5_000,
    } as const;
    await fill(new Kv(parts), "old");
    await cluster.time.advance(1_000);
    await cluster.setAdversary(1_000);
    const startedAtMs = nowMs();
    const response = await recorder.record("http", "GET /", () => handler(new Kv({ ...parts, observer: recorder })));
    const event = {
      trigger: "http",
      name: "GET /",
      status: 200,
      failed: false,
      roundTrips: 0,
      startedAtMs,
      wholeLists: ends[0]?.wholeLists,
      durationMs: nowMs() - startedAtMs,
    } as const;
    const readSource = (file: string) => readFileSync(file, "utf8").split("\n");
    const profiler = new Profiler({ command: [], regions: [region], nowMs, readSource });
    for (const write of events.filter((it) => it.kind === "write")) {
      profiler.writes.add(region, write);
    }
    const calls = events.map((it) => ({ event: it, differsAtLeader: null }));
    const request = profiler.add({ event, calls, region, primaryRegion: "us-east4", leader: null, callsOmitted: 0 });
    return { ...request, result: { response, data: await listOf(new Kv(parts), []) } };
  } finally {
    for (const spy of spies) {
      spy.mockRestore();
    }
    await cluster.close();
  }
}

async function racesOf(handler: Handler): Promise<readonly string[]> {
  const actions = { handler, update: (kv: Kv) => fill(kv, "new") };
  const { findings, pairs } = await findRaces({ setup: (kv) => fill(kv, "old"), actions }, { runs: 12 });
  expect(pairs).toBe(3);
  return findings.flatMap(({ ids }) => ids);
}

test.each<[kind: string, advice: string, before: Handler, after: Handler]>([
  [
    "sequential_reads",
    "use getMany, 10 keys at a time, unless a key depends on an earlier read",
    async (kv) => valuesOf(await sequentially(IDS, (id) => kv.get(["row", id]))),
    async (kv) =>
      valuesOf(
        (await sequentially([0, 10, 20], (at) => kv.getMany(IDS.slice(at, at + 10).map((id) => ["row", id])))).flat(),
      ),
  ],
  [
    "sequential_reads",
    "use Promise.all, unless a key depends on an earlier read",
    (kv) => sequentially(FEW, (id) => listOf(kv, ["shelf", id])),
    (kv) => Promise.all(FEW.map((id) => listOf(kv, ["shelf", id]))),
  ],
  [
    "repeated_read",
    "read it once, and reuse the entry",
    async (kv) => {
      const first = await kv.get(["a"]);
      return valuesOf([first, await kv.get(["a"])]);
    },
    async (kv) => valuesOf(Array(2).fill(await kv.get(["a"]))),
  ],
  [
    "sequential_writes",
    "use one atomic(), of up to 1000 writes",
    async (kv) => void (await sequentially(FEW, (id) => kv.delete(["row", id]))),
    async (kv) => void (await FEW.reduce((write, id) => write.delete(["row", id]), kv.atomic()).commit()),
  ],
  [
    "separate_writes",
    "use one atomic(), unless the code can return between them",
    async (kv) => {
      await kv.set(["a"], 1);
      await kv.set(["b"], 2);
    },
    async (kv) => void (await kv.atomic().set(["a"], 1).set(["b"], 2).commit()),
  ],
  ["list_batches", "use batchSize: 500", (kv) => listOf(kv, ["row"], 10), (kv) => listOf(kv, ["row"], 500)],
])(
  "advice: for %s, `%s` keeps the results, adds no race and saves the predicted time",
  async (kind, advice, before, after) => {
    const [slow, fast] = [await profile(before), await profile(after)];
    expect(slow.findings).toMatchObject([{ kind, advice }]);
    expect(fast.result).toEqual(slow.result);
    expect(Number(slow.findings[0]?.savedMs) / (slow.durationMs - fast.durationMs)).toBeCloseTo(1, 1);
    expect(await racesOf(before)).toEqual(expect.arrayContaining([...(await racesOf(after))]));
  },
);

test("advice: a strong read after a write returns that write, adds no race, and promises no saving", async () => {
  const publish =
    (consistency: "strong" | "eventual"): Handler =>
    async (kv) => {
      await kv.set(["page"], "hello");
      return (await kv.get(["page"], { consistency })).value;
    };
  expect(await profile(publish("eventual"))).toMatchObject({
    findings: [{ advice: "use a strong read after a write", savedMs: 0 }],
    result: { response: null },
  });
  expect(await profile(publish("strong"))).toMatchObject({ findings: [], result: { response: "hello" } });
  expect(await racesOf(publish("strong"))).toEqual([]);
});

test("advice: a list without a limit that is read to its end is reported, with what further entries cost", async () => {
  const all: Handler = (kv) => Array.fromAsync(kv.list({ prefix: ["row"] }));
  const small = await profile(all);
  const pattern =
    /^list \["row"\] strong has no limit, and read 24 entries; each 1,000 take 10 round trips, about (\d+) ms$/;
  expect(small.findings).toMatchObject([{ kind: "unlimited_list", summary: expect.stringMatching(pattern) }]);
  const large = await profile(async (kv) => {
    await Array.from({ length: 1_000 })
      .reduce<ReturnType<Kv["atomic"]>>((write, _, i) => write.set(["row", 100 + i], 1), kv.atomic())
      .commit();
    await all(kv);
  });
  const addedMs = Number(large.findings.find(({ kind }) => kind === "unlimited_list")?.durationMs) - small.durationMs;
  expect(Number(pattern.exec(small.findings[0]?.summary ?? "")?.[1]) / addedMs).toBeCloseTo(1, 1);
  const limited = await profile(async (kv) => [await listOf(kv, ["row"]), await kv.list({ prefix: ["shelf"] }).next()]);
  expect(limited.findings.map(({ kind }) => kind)).not.toContain("unlimited_list");
});

test("advice: a read whose key is computed from an earlier result gets none", async () => {
  const { findings } = await profile(async (kv) => {
    const { value } = await kv.get<string>(["a"]);
    return await kv.get(["row", [...String(value)].reverse().join("")]);
  });
  expect(findings).toEqual([]);
});

test("profile: a session read counts as a round trip only if the primary region answered it", async () => {
  const topology = topologyFrom({
    name: "late",
    primaryRegion: "us-east4",
    regions: [
      { region: "us-east4", datacenters: ["virginia"] },
      { region: "asia-southeast1", datacenters: ["singapore"], replicationDelayMs: 30_000 },
    ],
  });
  const read = async (isAfterWrite: boolean) => {
    const { calls } = await profile(async (kv) => {
      const session = kv.session();
      if (isAfterWrite) {
        await session.set(["a"], "new");
      }
      return (await session.get(["a"], { consistency: "session" })).value;
    }, topology);
    return calls.at(-1);
  };
  expect(await read(true)).toMatchObject({ toPrimary: true, servedBy: "virginia" });
  expect(await read(false)).toMatchObject({ toPrimary: false, servedBy: "singapore" });
});

async function limit(kv: Kv, handle: () => Promise<unknown>): Promise<unknown> {
  await kv.atomic().sum(["hits"], 1n).commit();
  return await handle();
}

async function put(kv: Kv, name: string): Promise<void> {
  await kv.set([name], 1);
}

async function limitWithHelper(kv: Kv, handle: () => Promise<unknown>): Promise<unknown> {
  await put(kv, "hits");
  return await handle();
}

test.each<[string, Handler]>([
  [
    "the writes of a middleware and its handler",
    (kv) =>
      limit(kv, async () => {
        await kv.set(["order"], 1);
      }),
  ],
  [
    "the same through one helper",
    (kv) =>
      limitWithHelper(kv, async () => {
        await put(kv, "order");
        await put(kv, "receipt");
      }),
  ],
  [
    "a write behind a check",
    async (kv) => {
      if (
        (
          await kv
            .atomic()
            .check({ key: ["name"], versionstamp: null })
            .set(["name"], 1)
            .commit()
        ).ok
      ) {
        await kv.set(["account"], 1);
      }
    },
  ],
  [
    "writes around other work",
    async (kv) => {
      await kv.set(["ordered"], 1);
      await nextIteration();
      await kv.set(["paid"], 1);
    },
  ],
  [
    "a key that is set and removed",
    async (kv) => {
      await kv.set(["lock"], 1);
      await kv.delete(["lock"]);
    },
  ],
  [
    "more bytes than one commit takes",
    (kv) => sequentially(IDS.slice(10), (id) => kv.set(["blob", id], new Uint8Array(60_000))),
  ],
  [
    "a loop that reads and writes",
    (kv) => sequentially(FEW, async (id) => kv.set(["row", id + 1], (await kv.get(["row", id])).value)),
  ],
  ["a search for a free key", (kv) => sequentially([22, 23, 24], (id) => kv.get(["row", id]))],
])("advice: %s gets only its cost", async (_, handler) => {
  const { findings } = await profile(handler);
  expect([...new Set(findings.map(({ advice, savedMs }) => `${advice}${savedMs}`))]).toEqual(["0"]);
});

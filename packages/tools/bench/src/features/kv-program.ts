// The client program for every interface with Deno's KV API, in Node or Deno. Its arguments are the API and what to open.
import process from "node:process";
import type { Kv } from "@kvorum/sdk";
import { type FeatureTask, FILL_ROWS, VALUES } from "./feature-task.ts";
import { QueueRoundTrips, type Step, serveFeatures } from "./serve-features.ts";

/** `simulated` is `createCluster`, whose target is a topology. */
export type KvApi = "kvorum" | "deno" | "simulated";

interface Store {
  readonly kv: Kv;
  close(): PromiseLike<void> | void;
}

const TEST_WRITES = 20;

const [, , api, target = ""] = process.argv;
const open = await loadApi(api as KvApi);
const { kv } = await open();
let queue: QueueRoundTrips | undefined;

await serveFeatures(prepare);

async function loadApi(name: KvApi): Promise<() => Promise<Store>> {
  if (name === "simulated") {
    const { createCluster } = await import("@kvorum/testing");
    return async () => {
      const cluster = await createCluster(target);
      return { kv: cluster.client("us-east4"), close: () => cluster[Symbol.asyncDispose]() };
    };
  }
  // Deno's own types are not those of the rest of the repository.
  const { Deno } = globalThis as unknown as { readonly Deno: { openKv(path: string): Promise<Kv> } };
  const { openKv } = name === "deno" ? Deno : await import("@kvorum/embedded/open-kv");
  return async () => {
    const opened = await openKv(target);
    return { kv: opened, close: () => opened.close() };
  };
}

async function prepare(task: FeatureTask): Promise<Step> {
  const { operation, size, pageRows } = task;
  const value = VALUES[task.value];
  // Other programs use the same store.
  const table = crypto.randomUUID().slice(0, 8);
  switch (operation) {
    case "set":
      return (number) => kv.set([table, number % size], value).then(() => 1);
    case "get":
      await Promise.all(Array.from({ length: size }, (_, row) => kv.set([table, row], value)));
      return async (number) => expectCount((await kv.get([table, number % size])).value === null ? 0 : 1, 1);
    case "list":
      for (let first = 0; first < size; first += FILL_ROWS) {
        await setRows({ table, first, rows: Math.min(FILL_ROWS, size - first), value });
      }
      return async () => expectCount(await countOf(kv.list({ prefix: [table] }, { batchSize: pageRows })), size);
    case "atomic":
      return (number) => setRows({ table, first: (number % 10) * size, rows: size, value }).then(() => size);
    case "increment":
      return () => increment(kv, table);
    case "watch":
      return await openWatches(table, size);
    case "queue":
      queue ??= listen();
      return queue.stepOf(value, (message) => kv.enqueue(message));
    case "test":
      return () => runTest(value);
  }
}

function setRows(write: { table: string; first: number; rows: number; value: unknown }): Promise<unknown> {
  const atomic = kv.atomic();
  for (let row = write.first; row < write.first + write.rows; row++) {
    atomic.set([write.table, row], write.value);
  }
  return atomic.commit();
}

async function countOf(entries: AsyncIterable<unknown>): Promise<number> {
  let count = 0;
  for await (const _ of entries) {
    count++;
  }
  return count;
}

async function increment(store: Kv, table: string): Promise<number> {
  for (;;) {
    const entry = await store.get<number>([table]);
    const write = store.atomic().check(entry);
    if ((await write.set([table], (entry.value ?? 0) + 1).commit()).ok) {
      return 1;
    }
  }
}

async function openWatches(table: string, watchers: number): Promise<Step> {
  const readers = Array.from({ length: watchers }, () => kv.watch<[number]>([[table]]).getReader());
  await Promise.all(readers.map((reader) => reader.read()));
  let written = 0;
  const receive = async (reader: (typeof readers)[number]): Promise<void> => {
    for (let seen: number | null = null; seen !== written;) {
      const { value: entries = fail("a watch has ended") } = await reader.read();
      seen = entries[0].value;
    }
  };
  return async () => {
    await Promise.all([kv.set([table], ++written), ...readers.map(receive)]);
    return 1;
  };
}

function listen(): QueueRoundTrips {
  const roundTrips = new QueueRoundTrips();
  // A failure ends the program, which the benchmark reports.
  void kv.listenQueue((message) => roundTrips.handle(message as { readonly id: number }));
  return roundTrips;
}

/** A typical unit test. */
async function runTest(value: unknown): Promise<number> {
  const store = await open();
  for (let row = 0; row < TEST_WRITES; row++) {
    await store.kv.set(["row", row], value);
  }
  expectCount(await countOf(store.kv.list({ prefix: ["row"] })), TEST_WRITES);
  await increment(store.kv, "counter");
  await store.close();
  return 1;
}

function expectCount(found: number, expected: number): number {
  return found === expected ? found : fail(`a read returned ${found} rows, expected ${expected}`);
}

function fail(message: string): never {
  throw new Error(message);
}

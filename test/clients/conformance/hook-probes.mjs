// `deno run hook-probes.mjs [hook]` prints what unusual calls do, one per line, on Deno's own store or behind the hook.
// JavaScript, because most of the calls are type errors.
if (Deno.args[0] === "hook") {
  await import("../../../packages/kvorum/src/register.ts");
}

const KEY = ["a", 1];
const ALL = { prefix: ["a"] };
const ODD_ARGUMENTS = [
  undefined,
  null,
  0,
  -1,
  1.5,
  1001,
  2 ** 53,
  1n,
  true,
  "",
  "7",
  "session",
  [],
  {},
  [null],
  [[1]],
  new Uint16Array([1]),
];
const list = async (entries) => [await Array.fromAsync(entries), entries.cursor];
const first = (stream) => stream.getReader().read();
const roundTrip = (kv, value) => kv.set(KEY, value).then(async () => (await kv.get(KEY)).value);

/** Each is called with every odd argument. Errors are compared by class, because many messages name Deno's Rust types. */
const CALLS = [
  (kv, x) => kv.get(x),
  (kv, x) => kv.get([x]),
  (kv, x) => kv.get(KEY, x),
  (kv, x) => kv.get(KEY, { consistency: x, timeoutMs: x }),
  (kv, x) => kv.getMany([x]),
  (kv, x) => kv.set([x], 1).then(() => kv.get([x])),
  (kv, x) => kv.set(KEY, 1, { expireIn: x }),
  (kv, x) => kv.delete(x),
  (kv, x) => list(kv.list(x)),
  (kv, x) => list(kv.list({ prefix: x })),
  (kv, x) => list(kv.list({ ...ALL, start: x })),
  (kv, x) => list(kv.list(ALL, x)),
  (kv, x) => list(kv.list(ALL, { limit: x })),
  (kv, x) => list(kv.list(ALL, { batchSize: x })),
  (kv, x) => list(kv.list(ALL, { cursor: x })),
  (kv, x) => list(kv.list(ALL, { reverse: x })),
  (kv, x) => list(kv.list(ALL, { consistency: x })),
  (kv, x) => kv.atomic().check(x).commit(),
  (kv, x) => kv.atomic().check({ key: KEY, versionstamp: x }).commit(),
  (kv, x) => kv.atomic().mutate(x).commit(),
  (kv, x) => kv.atomic().mutate({ type: "set", key: KEY, value: 1, expireIn: x }).commit(),
  (kv, x) => kv.atomic().sum(["n"], x).commit(),
  (kv, x) => kv.atomic().enqueue(1, x).commit(),
  (kv, x) => kv.enqueue(1, { delay: x }),
  (kv, x) => kv.enqueue(1, { backoffSchedule: x }),
  (kv, x) => kv.enqueue(1, { keysIfUndelivered: x }),
  (kv, x) => first(kv.watch([x])),
  (kv, x) => first(kv.watch([KEY], x)),
];

const VALUES = [
  new Deno.KvU64(5n),
  { nested: new Deno.KvU64(5n) },
  new Blob(["tea"], { type: "text/plain" }),
  new File(["tea"], "a.txt"),
  new DOMException("stop", "AbortError"),
  await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]),
  new URL("file:///a"),
  new Headers(),
  new ReadableStream(),
  new WeakMap(),
  new SharedArrayBuffer(1),
  Symbol("s"),
  { method() {} },
  new Proxy({}, {}),
  Temporal.Duration.from("PT1S"),
  new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)),
  new Float16Array([1.5]),
  [new Uint8Array(70_000).subarray(0, 2)],
];

const SEQUENCES = [
  (kv) => [kv, kv.list(ALL), kv.atomic(), kv.commitVersionstamp()],
  (kv) => [
    kv instanceof Deno.Kv,
    kv.list(ALL) instanceof Deno.KvListIterator,
    kv.atomic() instanceof Deno.AtomicOperation,
  ],
  () =>
    [Deno.Kv, Deno.KvListIterator, Deno.AtomicOperation, Deno.KvU64].map(({ prototype }) =>
      Reflect.ownKeys(prototype).map(String).sort(),
    ),
  () => new Deno.Kv(),
  () => Deno.openKv(""),
  () => Deno.openKv(":disk:"),
  (kv) => [
    kv
      .atomic()
      .enqueue("m")
      .set(KEY, { n: 1 }, { expireIn: 5 })
      .check({ key: KEY, versionstamp: "v" }, { key: KEY, versionstamp: null }),
  ],
  (kv) => [
    kv
      .atomic()
      .delete(KEY)
      .min(KEY, 1n)
      .set(KEY, undefined)
      .enqueue(1, { backoffSchedule: [], delay: 1, keysIfUndelivered: [KEY] }),
  ],
  (kv) => kv.atomic().set(KEY, new Uint8Array(65_537)).commit(),
  (kv) => kv.list({ ...ALL, start: KEY, end: KEY }),
  (kv) => first(kv.watch([["k".repeat(3000)]])),
  (kv) => kv.set(["\ud800"], 1).then(() => kv.get(["\ud800"])),
  async (kv) => (await roundTrip(kv, new Deno.KvU64(1n))) instanceof Deno.KvU64,
  async (kv) => (await roundTrip(kv, new Blob(["tea"]))).text(),
  (kv) => Promise.all([kv.listenQueue(() => undefined), kv.close()]),
  (kv) => Promise.all([kv.close(), kv.get(KEY).catch((error) => error instanceof Deno.errors.BadResource)]),
  (kv) => Promise.all([kv.close(), kv.listenQueue(() => undefined)]),
  (kv) => {
    const prefix = ["a"];
    const entries = kv.list({ prefix });
    prefix[0] = "b";
    return list(entries);
  },
  async (kv) => {
    const reader = kv.watch([KEY]).getReader();
    await reader.read();
    kv.close();
    return [await reader.closed, await reader.read()];
  },
  async (kv) => {
    const reader = kv.watch([KEY]).getReader();
    await reader.read();
    return Promise.all([reader.read(), reader.cancel()]);
  },
  async (kv) => {
    const reader = kv.watch([]).getReader();
    const read = reader.read();
    await kv.get(KEY);
    kv.close();
    return await read;
  },
  async () => {
    const directory = await Deno.makeTempDir({ dir: "." });
    const path = await Deno.makeTempFile({ dir: directory });
    const [writer, reader] = await Promise.all([Deno.openKv(path), Deno.openKv(path)]);
    await writer.set(KEY, "kept");
    const kept = await reader.get(KEY);
    writer.close();
    reader.close();
    await Deno.remove(path);
    using fresh = await Deno.openKv(path);
    return [kept, await fresh.get(KEY), (await Deno.stat(path)).isFile];
  },
];

for (const call of CALLS) {
  for (const x of ODD_ARGUMENTS) {
    await probe(
      `${call} with ${show(x)}`,
      (kv) => call(kv, x),
      ({ name }) => name,
    );
  }
}
for (const value of VALUES) {
  await probe(`round trip of ${show(value)}`, (kv) => roundTrip(kv, value), String);
}
for (const sequence of SEQUENCES) {
  await probe(String(sequence), sequence, String);
}

async function probe(name, run, describeError) {
  using kv = await Deno.openKv(":memory:");
  await kv.atomic().set(KEY, "one").set(["a", 2], "two").commit();
  let outcome;
  try {
    outcome = await Promise.resolve(run(kv)).then(show, (error) => `rejects ${describeError(error)}`);
  } catch (error) {
    outcome = `throws ${describeError(error)}`;
  }
  console.log(`${name.replaceAll(/\s+/g, " ")} -> ${outcome}`);
}

function show(value) {
  return Deno.inspect(value, { depth: 9, breakLength: Number.POSITIVE_INFINITY, compact: true })
    .replaceAll(/\b[0-9a-f]{20}\b/g, "V")
    .replaceAll("\n", "\\n");
}

// A Deno program: writes a database with every kind of key and value, drawn from a seed. Arguments: FILE SEED.
import { DatabaseSync } from "node:sqlite";

const [file, seed] = Deno.args;
let state = Number(seed) * 2_654_435_761;
function float() {
  state = (state + 0x6d2b79f5) | 0;
  const mixed = Math.imul(state ^ (state >>> 15), state | 1);
  return (((mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)) ^ mixed) >>> 0) / 2 ** 32;
}
const below = (count) => Math.floor(float() * count);
const oneOf = (choices) => choices[below(choices.length)];
const bytes = (length) => Uint8Array.from({ length }, () => oneOf([0, 255, below(256)]));
const text = () => oneOf(["", "a", "a\0", "a\0b", "Müller", "中文", "😀", "\n", `text ${below(1e6)}`]);
const number = () => oneOf([0, -0, Number.NaN, Infinity, -Infinity, 2 ** 53, float() - 0.5, below(1e4)]);
const bigint = () => oneOf([1n, -1n]) * oneOf([0n, 255n, 2n ** 64n, 2n ** 900n, BigInt(below(1e9))]);
const keyPart = () => oneOf([text, number, bigint, () => float() < 0.5, () => bytes(below(6))])();
const cryptoKey = await crypto.subtle.importKey("raw", bytes(16), "AES-GCM", true, ["encrypt"]);

const VIEWS = [
  Int8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint32Array,
  Float16Array,
  Float64Array,
  BigInt64Array,
  DataView,
];
const LEAVES = [
  text,
  number,
  bigint,
  () => "\ud800",
  () => oneOf([null, undefined, true, false]),
  () => new Date(oneOf([Number.NaN, below(2e12)])),
  () => new RegExp(`a+${below(9)}`, oneOf(["", "gi", "uy"])),
  () => bytes(oneOf([0, 1, 8, 100])),
  () => bytes(8).buffer,
  () => new (oneOf(VIEWS))(bytes(24).buffer, 8),
  () => new (oneOf([Error, TypeError, RangeError]))(text(), { cause: number() }),
  () => Object(oneOf([text, number, bigint])()),
  () => cryptoKey,
];
const CONTAINERS = [
  (items) => items,
  (items) => Object.assign([], { 7: items }),
  (items) => Object.fromEntries(items.map((item) => [text(), item])),
  (items) => new Map(items.map((item) => [keyPart(), item])),
  (items) => new Set(items),
  (items) => Object.assign(items, { cycle: items }),
  () => ({ $bigint: "1" }),
];
const nested = (depth) =>
  depth === 0 ? oneOf(LEAVES)() : oneOf(CONTAINERS)(Array.from({ length: below(4) }, () => nested(below(depth))));

function drawValue() {
  if (float() < 0.01) {
    return oneOf([bytes(65_536), "x".repeat(60_000)]);
  }
  return float() < 0.1 ? new Deno.KvU64(oneOf([0n, 7n, 2n ** 64n - 1n])) : nested(below(3));
}

function drawKey() {
  if (float() < 0.005) {
    return [`${below(1e6)}`.padEnd(2_046, "k")];
  }
  const first = oneOf(["user", "session", "session\0", "sessions", keyPart()]);
  return [first, ...Array.from({ length: below(4) }, keyPart)];
}

async function write(records) {
  using kv = await Deno.openKv(file);
  for (let left = records; left > 0;) {
    const atomic = kv.atomic();
    for (let i = 0; i < 10 && left > 0; i++, left--) {
      const key = float() < 0.05 ? ["log", kv.commitVersionstamp()] : drawKey();
      atomic.set(key, drawValue(), float() < 0.1 ? { expireIn: 86_400_000 + below(1e9) } : {});
    }
    await atomic.delete(drawKey()).commit();
  }
}

/** Deploy's versionstamps begin with 01, and a source's last writes may be the only ones with the highest prefix. */
function skipVersions(count) {
  using database = new DatabaseSync(file);
  database.prepare("update data_version set version = version + ?").run(count);
}

await write(0);
skipVersions(oneOf([0n, 1n << 56n]));
await write([500, 2_500, 0, 1_500, 40, 2_500, 900][seed % 7]);
skipVersions(oneOf([0n, 1n << 47n, 3n << 48n]));
using kv = await Deno.openKv(file);
await kv.set([true, "last"], drawValue());
const messages = below(3);
for (let i = 0; i < messages; i++) {
  await kv.enqueue(i, { delay: 86_400_000 });
}
console.log(JSON.stringify({ messages }));

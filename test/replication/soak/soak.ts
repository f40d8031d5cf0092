// `npm run soak [-- MEGABYTES…]`: three voters under overwrites, expiries, a wiped voter, a backup and a restore, beside a steady
// load of small writes (docs/reference/limits.md). Prints one JSON line per size, and exits with 1 if a check fails.
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { type Kv, openKv } from "@kvorum/sdk";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const MEGABYTES_DEFAULT = [200, 2_000];
const VALUE_BYTES = 60_000;
const RECORDS_PER_COMMIT = 10;
const WRITERS = 2;
const SMALL_WRITE_PAUSE_MS = 50;
const EXPIRE_IN_MS = 3_000;
const POLL_MS = 500;
const WAIT_MS_MAX = 600_000;
/** Memory has levelled off if the second round of overwrites peaks no higher than this multiple of the first. */
const MEMORY_GROWTH_MAX = 1.5;
const UP = ["up", "--topology", "local", "--detach", "--no-console"];

/** Writes one small key after another, with the SDK's default timeout. */
class SmallWrites {
  readonly acknowledged: number[] = [];
  /** The soak test's current step, and by step the number of failed writes. */
  step = "";
  readonly failedByStep: Record<string, number> = {};
  longestMs = 0;
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(kv: Kv) {
    this.#done = this.#run(kv);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }

  async #run(kv: Kv): Promise<void> {
    for (let number = 0; !this.#isStopped; number++) {
      const startMs = performance.now();
      await kv.set(["small", number], number).then(
        () => this.acknowledged.push(number),
        () => {
          this.failedByStep[this.step] = (this.failedByStep[this.step] ?? 0) + 1;
        },
      );
      this.longestMs = Math.max(this.longestMs, Math.round(performance.now() - startMs));
      await delay(SMALL_WRITE_PAUSE_MS);
    }
  }
}

function readNumber(pid: number, file: "io" | "status", name: string): number {
  return Number(new RegExp(`^${name}:\\s*(\\d+)`, "m").exec(readFileSync(`/proc/${pid}/${file}`, "utf8"))?.[1]);
}

/** Every value is filled with its round. */
async function writeRound(kv: Kv, prefix: string, records: number, round: number, expireIn?: number): Promise<void> {
  const value = new Uint8Array(VALUE_BYTES).fill(round);
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < records) {
      const commit = kv.atomic();
      for (const end = Math.min(records, next + RECORDS_PER_COMMIT); next < end; next++) {
        commit.set([prefix, next], value, expireIn === undefined ? {} : { expireIn });
      }
      await commit.commit();
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

/** The peak of the node's private memory during the work, in MB. */
async function peakMemoryOf(pid: number, work: Promise<void>): Promise<number> {
  let peakKb = 0;
  const timer = setInterval(() => {
    peakKb = Math.max(peakKb, readNumber(pid, "status", "RssAnon"));
  }, SMALL_WRITE_PAUSE_MS);
  await work.finally(() => clearInterval(timer));
  return Math.round(peakKb / 1000);
}

async function until(what: string, isDone: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + WAIT_MS_MAX; !(await isDone()); await delay(POLL_MS)) {
    if (performance.now() > endMs) {
      throw new Error(`${what}: not within ${WAIT_MS_MAX} ms`);
    }
  }
}

/** How many of the acknowledged writes are missing or outdated. */
async function countLost(kv: Kv, records: number, round: number, small: readonly number[]): Promise<number> {
  const missing = new Set(small);
  for await (const { value } of kv.list<number>({ prefix: ["small"] })) {
    missing.delete(value);
  }
  let current = 0;
  for await (const { value } of kv.list<Uint8Array>({ prefix: ["large"] }, { batchSize: 50 })) {
    current += Number(value.length === VALUE_BYTES && value[0] === round && value.at(-1) === round);
  }
  return missing.size + records - current;
}

function open({ datacenters }: UpDocument, timeoutMs?: number): Promise<Kv> {
  return openKv(
    datacenters.map(({ grpc }) => grpc),
    timeoutMs === undefined ? {} : { timeoutMs },
  );
}

async function soak(megabytes: number): Promise<boolean> {
  await using workplace = new Workplace();
  const records = Math.ceil((megabytes * 1e6) / VALUE_BYTES);
  const cluster = await workplace.json<UpDocument>(...UP);
  const [measured, wiped] = cluster.datacenters.filter(({ role }) => role !== "leader");
  if (measured === undefined || wiped === undefined) {
    throw new Error("the cluster has no two followers");
  }
  const [kv, smallKv] = [await open(cluster, WAIT_MS_MAX), await open(cluster)];
  const small = new SmallWrites(smallKv);
  try {
    small.step = "writes";
    await writeRound(kv, "large", records, 1);
    const memoryMb = [
      await peakMemoryOf(measured.pid, writeRound(kv, "large", records, 2)),
      await peakMemoryOf(measured.pid, writeRound(kv, "large", records, 3)),
    ] as const;
    const writtenPerByte = readNumber(measured.pid, "io", "write_bytes") / (3 * records * VALUE_BYTES);
    small.step = "expiry";
    await writeRound(kv, "expiring", Math.ceil(records / 10), 1, EXPIRE_IN_MS);
    await until("expiry", async () => (await kv.list({ prefix: ["expiring"] }, { limit: 1 }).next()).done === true);
    small.step = "refill";
    await workplace.json("fault", "wipe", wiped.datacenter);
    await until("refill", async () => (await fetch(`${wiped.http}/readyz`).catch(() => null))?.ok === true);
    const beforeBackup = [...small.acknowledged];
    small.step = "backup";
    await workplace.json("backup", "soak.backup");
    await small.stop();
    const lost = await countLost(kv, records, 3, small.acknowledged);
    await workplace.json("down");
    using restored = await open(
      await workplace.json<UpDocument>(...UP, "--restore", "soak.backup", "--data", "restored"),
      WAIT_MS_MAX,
    );
    const lostInRestore = await countLost(restored, records, 3, beforeBackup);
    const { failedByStep, longestMs, acknowledged } = small;
    const failed = Object.values(failedByStep).reduce((sum, count) => sum + count, 0);
    const isPassed = lost + lostInRestore + failed === 0 && memoryMb[1] <= MEMORY_GROWTH_MAX * memoryMb[0];
    const result = { megabytes, isPassed, smallWrites: acknowledged.length, failed, longestMs, lost, lostInRestore };
    process.stdout.write(
      `${JSON.stringify({ ...result, failedByStep, memoryMb, writtenPerByte: Number(writtenPerByte.toFixed(1)) })}\n`,
    );
    return isPassed;
  } finally {
    kv.close();
    smallKv.close();
    await small.stop();
  }
}

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : MEGABYTES_DEFAULT;
if (process.platform !== "linux" || !sizes.every((size) => size >= 1)) {
  process.stderr.write("usage: npm run soak -- [MEGABYTES…]; it reads /proc, so it needs Linux\n");
  process.exit(2);
}
for (const megabytes of sizes) {
  process.exitCode = (await soak(megabytes)) ? process.exitCode : 1;
}

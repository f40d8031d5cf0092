// Compares the CPU time of a month in kvorum/testing with that of one idle hour in another built checkout.
// See docs/internals/simulate.md#jumps-over-idle-time.
import { execFileSync } from "node:child_process";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { createCluster } from "../../packages/applications/testing/src/emulated/create-cluster.ts";

type Cluster = Awaited<ReturnType<typeof createCluster>>;

const USAGE = "usage: node tools/compare/idle-time.ts BASELINE-CHECKOUT CHECKOUT";
const PAIRS = 5;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const DAYS = 30;
const EVENTS = 100;

/** Expiries that a watch reports, and messages whose handler writes, at different times. A daily timer reads and writes. */
async function runMonth(cluster: Cluster): Promise<void> {
  const kv = cluster.client("europe-west3");
  const seen = { expiries: 0, messages: 0, days: 0 };
  for (let i = 1; i <= EVENTS; i++) {
    const dueInMs = (i * DAYS * DAY_MS) / (EVENTS + 1);
    await kv.set(["session", i], i, { expireIn: Math.round(dueInMs) });
    await kv.enqueue(i, { delay: Math.round(dueInMs + HOUR_MS) });
  }
  void kv.listenQueue(async (message) => {
    await kv.set(["reminded", Number(message)], true);
    seen.messages += 1;
  });
  void (async () => {
    for (let i = 1; i <= EVENTS; i++) {
      for await (const [entry] of kv.watch([["session", i]])) {
        if (entry.value === null) {
          seen.expiries += 1;
          break;
        }
      }
    }
  })();
  for (let day = 1; day <= DAYS; day++) {
    cluster.callAt(cluster.nowMs + day * DAY_MS - HOUR_MS, async () => {
      await kv.set(["days"], ((await kv.get<number>(["days"])).value ?? 0) + 1);
      seen.days += 1;
    });
  }
  await cluster.advance(DAYS * DAY_MS);
  if (seen.expiries !== EVENTS || seen.messages !== EVENTS || seen.days !== DAYS) {
    throw new Error(`the month is incomplete: ${JSON.stringify(seen)}`);
  }
}

/** Runs in a new process, and prints its CPU seconds without the import. */
async function measure(program: string, checkout: string): Promise<void> {
  const entry = join(checkout, "packages/kvorum/dist/testing.js");
  const testing: { createCluster: typeof createCluster } = await import(pathToFileURL(entry).href);
  const before = process.cpuUsage();
  await using cluster = await testing.createCluster("deploy");
  await (program === "--month" ? runMonth(cluster) : cluster.advance(HOUR_MS));
  const { user, system } = process.cpuUsage(before);
  console.log((user + system) / 1e6);
}

function compare(baseline: string, checkout: string): void {
  const run = (...args: string[]): number => Number(execFileSync(process.execPath, [import.meta.filename, ...args]));
  for (let pair = 0; pair < PAIRS; pair++) {
    const hourSeconds = run("--hour", resolve(baseline));
    const monthSeconds = run("--month", resolve(checkout));
    const ratio = (monthSeconds / hourSeconds).toFixed(2);
    console.log(`idle hour ${hourSeconds.toFixed(1)} s, month ${monthSeconds.toFixed(1)} s: ${ratio}`);
  }
}

const [first, second] = process.argv.slice(2);
if (first === undefined || second === undefined) {
  console.error(USAGE);
  process.exitCode = 2;
} else if (first === "--month" || first === "--hour") {
  await measure(first, second);
} else {
  compare(first, second);
}

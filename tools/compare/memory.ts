// Compares the memory of built checkouts under the same light load, at the same time. Linux only.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { type Kv, openKv } from "../../packages/client/sdk/src/index.ts";
import { createPrng } from "../../packages/core/base/src/index.ts";

const USAGE = "usage: node tools/compare/memory.ts MINUTES CHECKOUT...";
const TOPOLOGY = {
  name: "four",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["a", "b", "c"] },
    { region: "europe-west3", datacenters: ["eu"] },
  ],
};
/** 200 kB of data. */
const KEYS = 1_000;
const VALUE = "x".repeat(200);
const OPERATIONS_PER_SECOND = 50;
const WRITE_SHARE = 0.6;
const REPORT_INTERVAL_MS = 300_000;
/** Loaded into the node process. It collects garbage only when asked, at the end, since a collection changes the resident size. */
const PROBE = `process.on("SIGUSR2", () => {
  gc();
  gc();
  require("node:fs").writeFileSync(__filename + ".json", JSON.stringify(process.memoryUsage()));
});`;

interface Side {
  readonly checkout: string;
  readonly directory: string;
  readonly pid: number;
  readonly clients: readonly Kv[];
  succeeded: number;
  failed: number;
}

interface Started {
  readonly accessToken: string;
  readonly datacenters: readonly { readonly pid: number; readonly grpc: string }[];
}

async function kvorum(checkout: string, directory: string, args: readonly string[]): Promise<string> {
  const env = { ...process.env, NODE_OPTIONS: `--expose-gc --require ${JSON.stringify(join(directory, "probe.cjs"))}` };
  const program = join(checkout, "node_modules/.bin/kvorum");
  return (await promisify(execFile)(program, args, { cwd: directory, env })).stdout;
}

async function start(checkout: string): Promise<Side> {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-memory-"));
  writeFileSync(join(directory, "topology.yaml"), JSON.stringify(TOPOLOGY));
  writeFileSync(join(directory, "probe.cjs"), PROBE);
  const args = "up --topology topology.yaml --data data --processes 1 --no-console --detach --json".split(" ");
  const { accessToken, datacenters }: Started = JSON.parse(await kvorum(checkout, directory, args));
  const addresses = datacenters.map(({ grpc }) => grpc);
  const clients = await Promise.all(TOPOLOGY.regions.map(({ region }) => openKv(addresses, { region, accessToken })));
  return { checkout, directory, pid: datacenters[0]?.pid ?? Number.NaN, clients, succeeded: 0, failed: 0 };
}

function send(side: Side, { client, key, kind }: Record<"client" | "key" | "kind", number>): void {
  const kv = side.clients[client];
  const consistency = kind < (1 + WRITE_SHARE) / 2 ? "strong" : "eventual";
  void (kind < WRITE_SHARE ? kv?.set(["cart", key], VALUE) : kv?.get(["cart", key], { consistency }))?.then(
    () => side.succeeded++,
    () => side.failed++,
  );
}

function report({ checkout, pid, succeeded, failed }: Side, elapsedMs: number): void {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const megabytes = (field: string): number => Math.round(Number(status.match(`${field}:\\s+(\\d+)`)?.[1]) * 1.024e-3);
  const memory = `${megabytes("VmRSS")} MB resident, at most ${megabytes("VmHWM")}`;
  console.log(
    `${Math.round(elapsedMs / 60_000)} min  ${checkout}  ${memory}; ${succeeded} operations, ${failed} failed`,
  );
}

async function reportRetained({ checkout, directory, pid }: Side): Promise<void> {
  process.kill(pid, "SIGUSR2");
  for (;;) {
    await delay(100);
    process.kill(pid, 0); // throws if the process has ended
    const text = readFileSync(join(directory, "probe.cjs.json"), { encoding: "utf8", flag: "a+" });
    if (text !== "") {
      const { arrayBuffers, heapUsed }: NodeJS.MemoryUsage = JSON.parse(text);
      const retained = `${(arrayBuffers / 1e6).toFixed(1)} MB of buffers, ${(heapUsed / 1e6).toFixed(1)} MB of heap`;
      console.log(`after a collection  ${checkout}  ${retained}`);
      return;
    }
  }
}

async function runLoad(sides: readonly Side[], durationMs: number, signal: AbortSignal): Promise<void> {
  const random = createPrng(1, "load");
  const startMs = performance.now();
  for (let sent = 0; sent * 1000 <= durationMs * OPERATIONS_PER_SECOND; sent++) {
    const elapsedMs = (sent * 1000) / OPERATIONS_PER_SECOND;
    await delay(Math.max(0, startMs + elapsedMs - performance.now()), undefined, { signal });
    const pick = (count: number): number => Math.floor(random.float() * count);
    const operation = { client: pick(TOPOLOGY.regions.length), key: pick(KEYS), kind: random.float() };
    for (const side of sides) {
      send(side, operation);
      if (elapsedMs % REPORT_INTERVAL_MS === 0 || elapsedMs === durationMs) {
        report(side, elapsedMs);
      }
    }
  }
}

const [minutes, ...checkouts] = process.argv.slice(2);
if (!(Number.isInteger(Number(minutes)) && checkouts.length > 0)) {
  console.error(USAGE);
  process.exit(2);
}
const interrupted = new AbortController();
process.on("SIGINT", () => interrupted.abort()).on("SIGTERM", () => interrupted.abort());
const sides: Side[] = [];
try {
  for (const checkout of checkouts) {
    sides.push(await start(resolve(checkout)));
  }
  await runLoad(sides, Number(minutes) * 60_000, interrupted.signal);
  for (const side of sides) {
    await reportRetained(side);
  }
} finally {
  for (const { checkout, directory, clients } of sides) {
    for (const kv of clients) {
      kv.close();
    }
    await kvorum(checkout, directory, ["down", "--cluster", "data"]);
    rmSync(directory, { recursive: true });
  }
}

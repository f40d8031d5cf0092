// One run of `kvorum bench import`: Deno writes a database, which is imported into new embedded stores by URL and from its file.
// It compares CPU time, since the wall time of an import by URL is mostly the network's.
import { execFile } from "node:child_process";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { KvorumError, mustExist } from "@kvorum/base";
import { medianOf } from "@kvorum/measurements";
import { type BenchReport, type BenchRow, rowOf } from "../bench-row.ts";
import { inTemporaryDirectory } from "../in-temporary-directory.ts";
import { IMPORT_FULL_RECORDS, IMPORT_QUICK_RECORDS, VALUE_BYTES } from "../limits.ts";
import { startTask } from "../process/run-task.ts";
import type { BenchOptions } from "../start-cluster.ts";
import { findDeno, hasReferenceEngine, REFERENCE_PACKAGE } from "./find-peers.ts";
import { REFERENCE_FILE } from "./reference-server.ts";

/** Interleaved imports from each source: odd, since the median is reported. */
const IMPORT_ROUNDS = 3;
/** How often the heap of an import is collected and measured, in ms. */
const HEAP_SAMPLE_INTERVAL_MS = 250;

export interface ImportBenchOptions extends BenchOptions {
  /** Empty: the default count. */
  readonly recordCounts: readonly number[];
  /** The path of the `kvorum` program. */
  readonly cliProgram: string;
}

const BESIDE = "from a file";
const NO_SOURCE = `the import by URL: Deno or ${REFERENCE_PACKAGE} is not installed here (npm install deno @deno/kv)`;

/** Runs in Deno. */
const WRITE_SOURCE = `
  using kv = await Deno.openKv(Deno.args[0]);
  for (let id = 0, records = Number(Deno.args[1]); id < records; ) {
    const atomic = kv.atomic();
    do atomic.set(["record", id], { id, text: "x".repeat(${VALUE_BYTES}) });
    while (++id % 1000 > 0 && id < records);
    await atomic.commit();
  }`;

/** Preloaded into the command. It prints the CPU time of all threads and, if it may collect garbage, the most that was left after that. */
const REPORT_USAGE = `
  let heapBytes = 0;
  const sample = () => {
    globalThis.gc();
    heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed);
  };
  if (globalThis.gc) setInterval(sample, ${HEAP_SAMPLE_INTERVAL_MS}).unref();
  process.on("exit", () => {
    if (globalThis.gc) sample();
    const { user, system } = process.cpuUsage();
    console.log(JSON.stringify({ cpuMs: (user + system) / 1000, heapBytes }));
  });`;

interface Usage {
  readonly cpuMs: number;
  readonly heapBytes: number;
}

interface Job {
  readonly directory: string;
  readonly records: number;
  readonly options: ImportBenchOptions;
}

/**
 * @throws KvorumError — the error of the source's server or of a command
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runImportBench(options: ImportBenchOptions): Promise<BenchReport> {
  const { recordCounts, quick, interruption } = options;
  const deno = findDeno();
  if (deno === null || !hasReferenceEngine()) {
    return { beside: BESIDE, rows: [], skipped: [NO_SOURCE] };
  }
  const usual = quick ? IMPORT_QUICK_RECORDS : IMPORT_FULL_RECORDS;
  const rows: BenchRow[] = [];
  for (const records of recordCounts.length > 0 ? recordCounts : [usual]) {
    const measure = (directory: string): Promise<readonly BenchRow[]> => compare(deno, { directory, records, options });
    rows.push(...(await inTemporaryDirectory(interruption.signal, measure)));
  }
  return { beside: BESIDE, rows, skipped: [] };
}

async function compare(deno: string, job: Job): Promise<readonly BenchRow[]> {
  const { directory, records, options } = job;
  const { signal } = options.interruption;
  const size = `${records.toLocaleString("en-US")} records`;
  const file = join(directory, REFERENCE_FILE);
  options.onProgress(`Deno writes ${size}`);
  const env = { ...process.env, DENO_NO_UPDATE_CHECK: "1" };
  const words = ["eval", "--unstable-kv", WRITE_SOURCE, file, `${records}`];
  await promisify(execFile)(deno, words, { cwd: directory, env, signal });
  await using server = await startTask({ kind: "reference_server", directory, protocol: "http1" }, signal);
  const importBoth = async (nodeFlags: readonly string[]): Promise<{ readonly url: Usage; readonly file: Usage }> => ({
    url: await runImport([server.result, "--expire-in", "none", "--no-verify"], nodeFlags, job),
    file: await runImport([file], nodeFlags, job),
  });
  const rounds = [];
  for (let round = 1; round <= IMPORT_ROUNDS; round++) {
    options.onProgress(`CPU time of ${size}, round ${round} of ${IMPORT_ROUNDS}`);
    rounds.push(await importBoth([]));
  }
  // Separately, since forced collections cost CPU time.
  options.onProgress(`heap of ${size}`);
  const heaps = await importBoth(["--expose-gc"]);
  return [
    rowOf({
      name: `by URL, ${size}, CPU time`,
      unit: "ms",
      value: mustExist(medianOf(rounds.map((round) => round.url.cpuMs)) ?? undefined, "the median of the rounds"),
      floor: medianOf(rounds.map((round) => round.file.cpuMs)),
    }),
    rowOf({
      name: `by URL, ${size}, heap`,
      unit: "MB",
      value: heaps.url.heapBytes / 1e6,
      floor: heaps.file.heapBytes / 1e6,
    }),
  ];
}

/** @throws KvorumError internal — the command failed, or imported another number of records */
async function runImport(
  source: readonly string[],
  nodeFlags: readonly string[],
  { directory, records, options }: Job,
): Promise<Usage> {
  const store = join(directory, "store");
  const preload = `data:text/javascript,${encodeURIComponent(REPORT_USAGE)}`;
  const command = [options.cliProgram, "import", "--from-deno", ...source, "--embedded", store, "--json"];
  const failure = (found: string): KvorumError =>
    new KvorumError("internal", `kvorum import of ${records} records failed: ${found.trim()}`);
  const { stdout } = await promisify(execFile)(process.execPath, [...nodeFlags, "--import", preload, ...command], {
    cwd: directory,
    // In place of the user's own token.
    env: { ...process.env, DENO_KV_ACCESS_TOKEN: "benchmark" },
    signal: options.interruption.signal,
  }).catch((error: Error & { readonly stdout?: string }) => Promise.reject(failure(error.stdout || error.message)));
  await rm(store, { recursive: true });
  const [result = "", usage = ""] = stdout.split("\n");
  if (JSON.parse(result).records !== records) {
    throw failure(result);
  }
  return JSON.parse(usage);
}

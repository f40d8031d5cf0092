// One run of `kvorum bench embedded`: the embedded store in Node and Deno's own store on a file, the same program on both.

import { join } from "node:path";
import type { BenchReport } from "../bench-row.ts";
import { inTemporaryDirectory } from "../in-temporary-directory.ts";
import { findDeno } from "../kv-connect/find-peers.ts";
import { EMBEDDED_LEVELS, SIDE_BY_SIDE_FULL_PLAN, SIDE_BY_SIDE_QUICK_PLAN } from "../limits.ts";
import { startDenoProgram, startEmbeddedProgram } from "../process/program-client.ts";
import { measureSideBySide } from "../side-by-side/measure-side-by-side.ts";
import { sideBySideReport } from "../side-by-side/side-by-side-report.ts";
import type { BenchOptions } from "../start-cluster.ts";

const OPERATIONS = [
  { operation: "set", name: "set, durable" },
  { operation: "get", name: "get (strong)" },
  { operation: "check_and_set", name: "atomic check and set" },
  { operation: "list", name: "list, rows of pages of 100" },
] as const;
const NO_DENO = "Deno's own store: Deno is not installed here (npm install deno)";

/**
 * Measures the embedded store, interleaved with Deno's own store if Deno is installed.
 * @throws KvorumError internal — a benchmark process exited
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runEmbeddedBench({ quick, interruption, onProgress }: BenchOptions): Promise<BenchReport> {
  const { signal } = interruption;
  const deno = findDeno();
  return await inTemporaryDirectory(signal, async (directory) => {
    using kvorum = startEmbeddedProgram(join(directory, "kvorum"), signal);
    using peer = deno === null ? null : startDenoProgram(deno, { path: join(directory, "deno.sqlite3") }, signal);
    const rounds = await measureSideBySide({
      operations: OPERATIONS,
      levels: EMBEDDED_LEVELS,
      plan: quick ? SIDE_BY_SIDE_QUICK_PLAN : SIDE_BY_SIDE_FULL_PLAN,
      kvorum,
      peer,
      onProgress,
    });
    return sideBySideReport(rounds, { beside: "local store of Deno", skipped: deno === null ? [NO_DENO] : [] });
  });
}

// One run of `kvorum bench kv-connect`: two Deno programs, one against a kvorum datacenter and one against the
// reference engine. Their windows are interleaved, so both see the same machine conditions.

import { httpUrlOf } from "@kvorum/launchers";
import type { BenchReport } from "../bench-row.ts";
import { inTemporaryDirectory } from "../in-temporary-directory.ts";
import { KV_CONNECT_LEVELS, SIDE_BY_SIDE_FULL_PLAN, SIDE_BY_SIDE_QUICK_PLAN } from "../limits.ts";
import { type ProgramClient, startDenoProgram } from "../process/program-client.ts";
import { startTask } from "../process/run-task.ts";
import { measureSideBySide, type SideRounds } from "../side-by-side/measure-side-by-side.ts";
import { sideBySideReport } from "../side-by-side/side-by-side-report.ts";
import { type BenchOptions, startCluster } from "../start-cluster.ts";
import { findDeno, hasReferenceEngine, REFERENCE_PACKAGE } from "./find-peers.ts";

const OPERATIONS = [
  { operation: "set", name: "Deno set" },
  { operation: "get", name: "Deno get (strong)" },
  { operation: "check_and_set", name: "Deno atomic check and set" },
] as const;
const BESIDE = "reference engine";
const NO_DENO = "KV Connect: Deno is not installed here (npm install deno)";
const NO_REFERENCE = `the reference engine: ${REFERENCE_PACKAGE} is not installed here, or has no build for this platform`;

/**
 * Measures from a Deno program. Anything that is not installed is skipped, and the report says so.
 * @throws KvorumError — the error of the datacenter or a benchmark process
 * @throws the signal's reason — on abort; no process is left running
 */
export async function runKvConnectBench(options: BenchOptions): Promise<BenchReport> {
  const deno = findDeno();
  if (deno === null) {
    return sideBySideReport([], { beside: BESIDE, skipped: [NO_DENO] });
  }
  const { signal } = options.interruption;
  return await inTemporaryDirectory(signal, async (directory) => {
    options.onProgress("starting a datacenter");
    await using cluster = await startCluster({ voters: 1 }, options);
    const { datacenters, accessToken } = cluster.record;
    const database = { path: datacenters.map(httpUrlOf).join(), accessToken: accessToken ?? "" };
    using kvorum = startDenoProgram(deno, database, signal);
    if (!hasReferenceEngine()) {
      const rounds = await measureRounds(options, kvorum, null);
      return sideBySideReport(rounds, { beside: BESIDE, skipped: [NO_REFERENCE] });
    }
    await using server = await startTask({ kind: "reference_server", directory, protocol: "http2" }, signal);
    using reference = startDenoProgram(deno, { path: server.result, accessToken: "any" }, signal);
    return sideBySideReport(await measureRounds(options, kvorum, reference), { beside: BESIDE, skipped: [] });
  });
}

function measureRounds(
  { quick, onProgress }: BenchOptions,
  kvorum: ProgramClient,
  peer: ProgramClient | null,
): Promise<readonly SideRounds[]> {
  return measureSideBySide({
    operations: OPERATIONS,
    levels: KV_CONNECT_LEVELS,
    plan: quick ? SIDE_BY_SIDE_QUICK_PLAN : SIDE_BY_SIDE_FULL_PLAN,
    kvorum,
    peer,
    onProgress,
  });
}

// The checks of `kvorum doctor`, one function each.

import { spawnSync } from "node:child_process";
import { closeSync, fdatasyncSync, openSync, writeSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { freemem, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { checkTlsFiles, peerName } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { type Finding, SLOW_DISK_REMEDY } from "@kvorum/doctor";
import {
  findDeletedNodes,
  findFreePorts,
  findLeftovers,
  NODE_PROGRAM,
  temporaryStartDirectory,
} from "@kvorum/launchers";
import { DRIVE, FlushTimes } from "@kvorum/measurements";
import { findCoarseTimerTickMs } from "@kvorum/runtime";
import type { CliContext } from "../../frame/cli-context.ts";
import { MEMORY_NEEDED_BYTES } from "../../limits.ts";

type Check = (context: CliContext) => Promise<Finding>;

const FSYNC_SAMPLES = 20;
const PORTS_NEEDED = 14;
const MEBIBYTE_BYTES = 1_048_576;

/** In the order in which they are shown. */
export const DOCTOR_CHECKS: readonly Check[] = [
  checkNode,
  checkStorageEngine,
  checkLoopback,
  checkDisk,
  checkMemory,
  checkTimers,
  checkLeftovers,
  checkDocker,
];

/** The launcher has already rejected a version that is too old. */
async function checkNode(): Promise<Finding> {
  return { name: "Node.js", verdict: "good", detail: `${process.version} at ${process.execPath}`, remedy: null };
}

/** Runs in a subprocess: an incompatible native module may crash the process that loads it. */
async function checkStorageEngine(): Promise<Finding> {
  const program = 'require("node:module").createRequire(process.argv[1])("lmdb")';
  const { status, stderr } = spawnSync(process.execPath, ["--input-type=commonjs", "-e", program, NODE_PROGRAM], {
    encoding: "utf8",
  });
  return {
    name: "LMDB",
    verdict: status === 0 ? "good" : "bad",
    detail: status === 0 ? "the native module loads" : `the native module does not load: ${errorLine(stderr)}`,
    remedy: status === 0 ? null : "remove node_modules and install again",
  };
}

async function checkTimers(): Promise<Finding> {
  const tickMs = findCoarseTimerTickMs();
  return tickMs === null
    ? { name: "timers", verdict: "good", detail: "precise to a millisecond", remedy: null }
    : {
        name: "timers",
        verdict: "warning",
        detail: `their resolution is ${tickMs.toFixed(1)} ms: emulated links compensate with CPU time, clients may start late`,
        remedy: "for exact latencies run scenarios on virtual time (kvorum run --on sim)",
      };
}

async function checkLoopback(): Promise<Finding> {
  try {
    await findFreePorts(new Array<number>(PORTS_NEEDED).fill(0), "127.0.0.1");
    return { name: "loopback", verdict: "good", detail: `${PORTS_NEEDED} free ports on 127.0.0.1`, remedy: null };
  } catch (error) {
    const detail = `no ${PORTS_NEEDED} free ports on 127.0.0.1: ${KvorumError.from(error).message}`;
    return { name: "loopback", verdict: "bad", detail, remedy: "allow this user to listen on 127.0.0.1" };
  }
}

async function checkDisk({ directory }: CliContext): Promise<Finding> {
  try {
    const fsyncMs = await measureFlushMs(directory);
    const slow = fsyncMs >= DRIVE.slowFlushMsMin;
    return {
      name: "disk",
      verdict: slow ? "warning" : "good",
      detail: `writable; a flush takes ${fsyncMs.toFixed(2)} ms`,
      remedy: slow ? `${SLOW_DISK_REMEDY} (kvorum up --data DIR)` : null,
    };
  } catch (error) {
    const detail = `${directory} cannot be written: ${KvorumError.from(error).message}`;
    return { name: "disk", verdict: "bad", detail, remedy: "run kvorum in a directory that this user may write to" };
  }
}

async function measureFlushMs(directory: string): Promise<number> {
  const trial = await mkdtemp(join(directory, ".kvorum-doctor-"));
  try {
    const file = openSync(join(trial, "flush"), "w");
    using _closing = { [Symbol.dispose]: (): void => closeSync(file) };
    const flushes = new FlushTimes();
    for (let sample = 0; sample < FSYNC_SAMPLES; sample++) {
      writeSync(file, Buffer.alloc(4_096, sample));
      const startedAtMs = performance.now();
      fdatasyncSync(file);
      flushes.record(performance.now() - startedAtMs);
    }
    return flushes.quickMs;
  } finally {
    await rm(trial, { recursive: true, force: true });
  }
}

async function checkMemory(): Promise<Finding> {
  const free = Math.round(freemem() / MEBIBYTE_BYTES);
  const total = Math.round(totalmem() / MEBIBYTE_BYTES);
  const enough = freemem() >= MEMORY_NEEDED_BYTES;
  return {
    name: "memory",
    verdict: enough ? "good" : "warning",
    detail: `${free} of ${total} MiB free`,
    remedy: enough
      ? null
      : "seven datacenters take about 0.55 GB at rest, and more under load; `--topology local` starts three",
  };
}

async function checkLeftovers({ directory }: CliContext): Promise<Finding> {
  const leftovers = findLeftovers(directory, temporaryStartDirectory()).map((record) => record.directory);
  const detail = leftovers.length === 0 ? "none" : `dead or orphaned clusters in ${leftovers.join(", ")}`;
  return {
    name: "leftovers",
    verdict: leftovers.length === 0 ? "good" : "warning",
    detail,
    remedy: leftovers.length === 0 ? null : "remove them with: kvorum down --all",
  };
}

/** Another project's nodes may hold the ports that this one wants, but do not make it fail. */
export function deletedNodeFindings(directory: string): readonly Finding[] {
  return findDeletedNodes(directory).map(({ pid, cluster, datacenters, isStartedHere }) => ({
    name: "deleted directory",
    verdict: isStartedHere ? "bad" : "warning",
    detail: `process ${pid} still runs ${datacenters.join(", ")} of ${cluster}, and holds its ports`,
    remedy: `its open files may be the last copy of the data, and are lost when it ends; to stop it: ${isStartedHere ? "kvorum down --all" : `kill ${pid}`}`,
  }));
}

/** Docker is optional. */
async function checkDocker(): Promise<Finding> {
  const { status, stdout } = spawnSync("docker", ["version", "--format", "{{.Server.Version}}"], { encoding: "utf8" });
  const detail = status === 0 ? `engine ${stdout.trim()}` : "not available (needed only for containers)";
  return { name: "Docker", verdict: "good", detail, remedy: null };
}

/** Extracts the error message from a stack trace. */
function errorLine(text: string): string {
  return text.split("\n").find((line) => /^\w*Error\b/.test(line)) ?? text.trim();
}

/**
 * On a node's host: whether the TLS files that its environment names pass the checks of a start.
 * None unless all three files are named.
 */
export async function tlsFileFindings(directory: string, environment: NodeJS.ProcessEnv): Promise<readonly Finding[]> {
  const { KVORUM_TLS_CERT: cert, KVORUM_TLS_KEY: key, KVORUM_TLS_CA: ca } = environment;
  const { KVORUM_CLUSTER: cluster, KVORUM_DATACENTER: datacenter } = environment;
  if (!cert || !key || !ca) {
    return [];
  }
  const name = "TLS files";
  const files = { cert: resolve(directory, cert), key: resolve(directory, key), ca: resolve(directory, ca) };
  try {
    const expiresAt = await checkTlsFiles(files, cluster && datacenter ? peerName({ cluster, datacenter }) : null);
    return [
      {
        name,
        verdict: "good",
        detail: `pass a mutual handshake, valid until ${expiresAt.toISOString()}`,
        remedy: null,
      },
    ];
  } catch (error) {
    const { message, remedy } = KvorumError.from(error);
    return [{ name, verdict: "bad", detail: message, remedy }];
  }
}

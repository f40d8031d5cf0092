// etcd nodes on loopback for the length of one run, with etcd's own durability: every write is flushed by a majority.
import { type ChildProcess, execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { KvorumError, mustExist } from "@kvorum/base";
import { findFreePorts } from "@kvorum/launchers";
import { pause } from "../closed-loop.ts";
import { ETCD_START_MS_MAX } from "../limits.ts";
import type { BenchOptions } from "../start-cluster.ts";

const GO_MODULE = fileURLToPath(new URL("../../etcd-go-client/", import.meta.url));

export type GoClient =
  { readonly status: "built"; readonly program: string } | { readonly status: "skipped"; readonly reason: string };

/**
 * Go downloads the modules of go.sum at the first build.
 * @param directory for the executable
 * @throws the signal's reason, when it is aborted
 */
export async function buildGoClient(directory: string, { interruption, onProgress }: BenchOptions): Promise<GoClient> {
  const { signal } = interruption;
  const program = join(directory, "etcd-go-client.exe");
  onProgress("building etcd's Go client");
  try {
    await promisify(execFile)("go", ["build", "-buildvcs=false", "-o", program, "."], { cwd: GO_MODULE, signal });
    return { status: "built", program };
  } catch (error) {
    signal.throwIfAborted();
    const { code, stderr = "" } = error as { readonly code?: unknown; readonly stderr?: string };
    const cause = code === "ENOENT" ? "Go is not on the PATH (https://go.dev/dl)" : `go build failed: ${stderr.trim()}`;
    return { status: "skipped", reason: `etcd's Go client: ${cause}` };
  }
}

const HOST = "127.0.0.1";
const POLL_MS = 100;

export interface EtcdCluster extends AsyncDisposable {
  /** The leader's URL, so that requests are not forwarded. */
  readonly url: string;
  /** Of the voters. */
  readonly pids: readonly number[];
  /** Resolves with the new node's pid when it has applied the leader's log. */
  addLearner(): Promise<number>;
}

/** The etcd version on the PATH; null if there is none. */
export function findEtcd(): string | null {
  const { stdout } = spawnSync("etcd", ["--version"], { encoding: "utf8" });
  return /^etcd Version: (\S+)/.exec(stdout ?? "")?.[1] ?? null;
}

/**
 * @param directory on the disk to be measured
 * @throws KvorumError deadline_exceeded — no leader is elected
 * @throws the signal's reason, when it is aborted
 */
export async function startEtcd(directory: string, voters: number, signal: AbortSignal): Promise<EtcdCluster> {
  // The last one is for a learner.
  const nodes = await planNodes(voters + 1);
  const processes: ChildProcess[] = [];
  const start = (node: EtcdNode, members: readonly EtcdNode[]): number => {
    const started = startNode(node, { directory, members, isNew: processes.length < voters });
    processes.push(started);
    return mustExist(started.pid, "the pid of etcd");
  };
  const learner = mustExist(nodes.pop(), "the learner");
  // Leaves no process behind, even on an abrupt exit.
  const killAll = (): void => processes.forEach((node) => void node.kill("SIGKILL"));
  process.once("exit", killAll);
  const stop = async (): Promise<void> => {
    await Promise.all(processes.map(end));
    process.off("exit", killAll);
  };
  try {
    const pids = nodes.map((node) => start(node, nodes));
    const url = await poll("elect a leader", signal, () => findLeader(nodes));
    const addLearner = async (): Promise<number> => {
      const member = { peerURLs: [learner.peerUrl], isLearner: true };
      await poll("accept a learner", signal, () => post(`${url}/v3/cluster/member/add`, member));
      const { raftIndex } = await poll("report its status", signal, () => statusOf(url));
      const pid = start(learner, [...nodes, learner]);
      await poll("bring a learner up to date", signal, async () => {
        const status = await statusOf(learner.clientUrl);
        return Number(status?.raftAppliedIndex) >= Number(raftIndex) ? status : undefined;
      });
      return pid;
    };
    return { url, pids, addLearner, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

interface EtcdNode {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

interface EtcdStatus {
  readonly header?: { readonly member_id?: string };
  readonly leader?: string;
  readonly raftIndex?: string;
  readonly raftAppliedIndex?: string;
}

async function planNodes(count: number): Promise<EtcdNode[]> {
  const ports = await findFreePorts(Array(2 * count).fill(0), HOST);
  const urlAt = (i: number): string => `http://${HOST}:${mustExist(ports[i], "a free port")}`;
  return Array.from({ length: count }, (_, i) => ({
    name: `etcd-${i}`,
    clientUrl: urlAt(2 * i),
    peerUrl: urlAt(2 * i + 1),
  }));
}

function startNode(
  { name, clientUrl, peerUrl }: EtcdNode,
  cluster: { readonly directory: string; readonly members: readonly EtcdNode[]; readonly isNew: boolean },
): ChildProcess {
  const settings = {
    name,
    "data-dir": join(cluster.directory, name),
    "listen-client-urls": clientUrl,
    "advertise-client-urls": clientUrl,
    "listen-peer-urls": peerUrl,
    "initial-advertise-peer-urls": peerUrl,
    "initial-cluster": cluster.members.map((member) => `${member.name}=${member.peerUrl}`).join(),
    "initial-cluster-state": cluster.isNew ? "new" : "existing",
    "log-level": "error",
    // As in Deno KV.
    "max-txn-ops": 1_000,
    // etcd keeps every revision, and the default of 2 GiB may not hold a run's large values.
    "quota-backend-bytes": 8e9,
  };
  const args = Object.entries(settings).map(([setting, value]) => `--${setting}=${value}`);
  return spawn("etcd", args, { stdio: "ignore" });
}

async function end(node: ChildProcess): Promise<void> {
  if (node.exitCode === null && node.signalCode === null) {
    const ended = once(node, "exit");
    node.kill("SIGKILL");
    await ended;
  }
}

/** Retries `attempt` until it has a result. */
async function poll<T>(goal: string, signal: AbortSignal, attempt: () => Promise<T | undefined>): Promise<T> {
  const endMs = performance.now() + ETCD_START_MS_MAX;
  while (performance.now() < endMs) {
    signal.throwIfAborted();
    const result = await attempt();
    if (result !== undefined) {
      return result;
    }
    await pause(POLL_MS);
  }
  throw new KvorumError("deadline_exceeded", `etcd on ${HOST} did not ${goal} within ${ETCD_START_MS_MAX} ms`);
}

async function findLeader(nodes: readonly EtcdNode[]): Promise<string | undefined> {
  const statuses = await Promise.all(nodes.map(({ clientUrl }) => statusOf(clientUrl)));
  const leads = (status?: EtcdStatus): boolean =>
    status?.leader !== undefined && status.leader === status.header?.member_id;
  return nodes[statuses.findIndex(leads)]?.clientUrl;
}

function statusOf(url: string): Promise<EtcdStatus | undefined> {
  return post(`${url}/v3/maintenance/status`, {});
}

/** Undefined while the node refuses the request or does not respond. */
async function post<Result extends object>(url: string, request: object): Promise<Result | undefined> {
  try {
    const response = await fetch(url, { method: "POST", body: JSON.stringify(request) });
    const result = (await response.json()) as Result;
    return response.ok ? result : undefined;
  } catch {
    return undefined;
  }
}

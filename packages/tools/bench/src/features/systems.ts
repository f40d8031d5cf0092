// The systems that run a FeatureTask: a client program with its servers, for each interface of kvorum and for each peer.
import { spawnSync } from "node:child_process";
import { mkdtemp } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { mustExist } from "@kvorum/base";
import {
  type ClusterRecord,
  findFreePorts,
  grpcAddressOf,
  httpUrlOf,
  locateNodes,
  mustFindDatacenter,
  readClusterStatus,
} from "@kvorum/launchers";
import { buildGoClient, findEtcd, type GoClient, startEtcd } from "../etcd/start-etcd.ts";
import { findDeno, hasReferenceEngine, REFERENCE_PACKAGE } from "../kv-connect/find-peers.ts";
import { ProgramClient } from "../process/program-client.ts";
import { startTask } from "../process/run-task.ts";
import { type BenchOptions, startCluster } from "../start-cluster.ts";
import type { Side } from "./compare.ts";
import { type FeatureRequest, type FeatureTask, textOf } from "./feature-task.ts";
import type { KvApi } from "./kv-program.ts";

/** How long a client runs between two checks of its window's CPU time, in ms. */
const FEATURE_SLICE_MS = 100;
const KV_PROGRAM = fileURLToPath(new URL("./kv-program.ts", import.meta.url));
const BULLMQ_PROGRAM = fileURLToPath(new URL("./bullmq-program.ts", import.meta.url));

export const DENO_RUN = ["run", "--unstable-kv", "--allow-all", "--no-lock", "--quiet"];
export const NO_DENO = "Deno is not installed here (npm install deno)";
export const NO_REFERENCE = `${REFERENCE_PACKAGE} is not installed here (npm install @deno/kv)`;
export const NO_ETCD = "etcd is not on the PATH (https://etcd.io/docs/latest/install)";
const NO_BULLMQ = "BullMQ is not installed in the working directory (npm install bullmq ioredis)";
const NO_REDIS = "neither valkey-server nor redis-server is on the PATH";

type Stack = AsyncDisposableStack;
/** A sentence if something is not installed. */
type Started = Side<FeatureTask> | string;

interface KvClient {
  readonly runtime: "node" | "deno";
  readonly api: KvApi;
  readonly target: string;
  readonly accessToken?: string;
  readonly serverPids?: readonly number[];
}

export interface StartedCluster {
  readonly record: ClusterRecord;
  readonly pids: readonly number[];
  /** Clients connect to it, as etcd's client does. */
  readonly leaderAddress: string;
}

export class Systems {
  readonly #directory: string;
  readonly #options: BenchOptions;
  /** The interfaces of a comparison share its cluster. */
  readonly #clusters = new WeakMap<Stack, Promise<StartedCluster>>();
  #goClient: Promise<GoClient> | undefined;

  constructor(directory: string, options: BenchOptions) {
    this.#directory = directory;
    this.#options = options;
  }

  get signal(): AbortSignal {
    return this.#options.interruption.signal;
  }

  createDirectory(): Promise<string> {
    return mkdtemp(join(this.#directory, "data-"));
  }

  cluster(stack: Stack, voters: number): Promise<StartedCluster> {
    const start = async (): Promise<StartedCluster> => {
      const { record } = stack.use(await startCluster({ voters }, this.#options));
      const leader = mustExist((await readClusterStatus(record)).leader ?? undefined, "the leader of a ready cluster");
      return { record, pids: await pidsOf(record), leaderAddress: grpcAddressOf(mustFindDatacenter(record, leader)) };
    };
    return this.#clusters.getOrInsertComputed(stack, start);
  }

  async sdk(stack: Stack, { runtime, voters }: Pick<KvClient, "runtime"> & { voters: number }): Promise<Started> {
    const { leaderAddress, pids } = await this.cluster(stack, voters);
    return this.kv(stack, { runtime, api: "kvorum", target: leaderAddress, serverPids: pids });
  }

  async grpc(stack: Stack): Promise<Started> {
    const { leaderAddress, pids } = await this.cluster(stack, 3);
    return await this.go(stack, ["kvorum", leaderAddress], pids);
  }

  async etcd(stack: Stack): Promise<Started> {
    if (findEtcd() === null) {
      return NO_ETCD;
    }
    const { url, pids } = stack.use(await startEtcd(await this.createDirectory(), 3, this.signal));
    return await this.go(stack, ["etcd", url], pids);
  }

  async kvConnect(stack: Stack): Promise<Started> {
    const { record, pids } = await this.cluster(stack, 1);
    const server = { target: record.datacenters.map(httpUrlOf).join(), accessToken: record.accessToken ?? "" };
    return this.kv(stack, { runtime: "deno", api: "deno", ...server, serverPids: pids });
  }

  async referenceServer(stack: Stack): Promise<Started> {
    if (!hasReferenceEngine()) {
      return NO_REFERENCE;
    }
    const task = { kind: "reference_server", directory: await this.createDirectory(), protocol: "http2" } as const;
    const { result: target, pid } = stack.use(await startTask<"reference_server">(task, this.signal));
    return this.kv(stack, { runtime: "deno", api: "deno", target, accessToken: "any", serverPids: [pid] });
  }

  async embedded(stack: Stack): Promise<Started> {
    return this.kv(stack, { runtime: "node", api: "kvorum", target: await this.createDirectory() });
  }

  async secondProcess(stack: Stack): Promise<Started> {
    const client = { runtime: "node", api: "kvorum", target: await this.createDirectory() } as const;
    const holder = this.#program(stack, process.execPath, { args: [KV_PROGRAM, client.api, client.target] });
    // It responds once it holds the store.
    await holder.prepare({ operation: "set", inFlight: 1, value: "100 B of text", size: 1 });
    return this.kv(stack, { ...client, serverPids: holder.pids() });
  }

  async denoStore(stack: Stack): Promise<Started> {
    return this.kv(stack, { runtime: "deno", api: "deno", target: join(await this.createDirectory(), "kv.sqlite") });
  }

  /** The server flushes every write, as kvorum does. */
  async bullMq(stack: Stack): Promise<Started> {
    const server = ["valkey-server", "redis-server"].find((name) => spawnSync(name, ["--version"]).status === 0);
    const main = findBullMq();
    if (server === undefined || main === null) {
      return main === null ? NO_BULLMQ : NO_REDIS;
    }
    const port = `${await findFreePorts([0], "127.0.0.1")}`;
    const dir = await this.createDirectory();
    const settings = { bind: "127.0.0.1", port, dir, appendonly: "yes", appendfsync: "always", save: "" };
    const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
    const serverPids = this.#program(stack, server, { args }).pids();
    return this.#program(stack, process.execPath, { args: [BULLMQ_PROGRAM, main, port], serverPids });
  }

  kv(stack: Stack, { runtime, api, target, accessToken = "", serverPids = [] }: KvClient): Started {
    const file = runtime === "node" ? process.execPath : findDeno();
    const args = [...(runtime === "node" ? [] : DENO_RUN), KV_PROGRAM, api, target];
    const environment = { DENO_KV_ACCESS_TOKEN: accessToken, NO_COLOR: "1" };
    return file === null ? NO_DENO : this.#program(stack, file, { args, environment, serverPids });
  }

  async go(stack: Stack, args: readonly string[], serverPids: readonly number[]): Promise<Started> {
    this.#goClient ??= buildGoClient(this.#directory, this.#options);
    const client = await this.#goClient;
    return client.status === "built" ? this.#program(stack, client.program, { args, serverPids }) : client.reason;
  }

  #program(
    stack: Stack,
    file: string,
    options: Pick<KvClient, "serverPids"> & { args: readonly string[]; environment?: Record<string, string> },
  ): Side<FeatureTask> {
    const { args, environment = {}, serverPids = [] } = options;
    const program = new ProgramClient(file, { args, environment, signal: this.signal });
    stack.defer(() => program.kill());
    const request = async (task: FeatureTask, durationMs: number | null): Promise<number> => {
      const sent: FeatureRequest = { ...task, durationMs, text: textOf(task.value) };
      return (await program.request<{ readonly operations: number }>(sent, task.operation)).operations;
    };
    return {
      pids: () => [program.pid, ...serverPids],
      prepare: (task) => request(task, null),
      run: (task) => request(task, FEATURE_SLICE_MS),
    };
  }
}

export async function pidsOf(record: ClusterRecord): Promise<readonly number[]> {
  return (await locateNodes(record)).flatMap(({ pid }) => pid ?? []);
}

function findBullMq(): string | null {
  try {
    const main = createRequire(join(process.cwd(), "package.json")).resolve("bullmq");
    // An optional dependency, without which a worker retries until it is out of memory.
    createRequire(main).resolve("ioredis");
    return main;
  } catch {
    return null;
  }
}

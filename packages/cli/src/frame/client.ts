// A client of a local cluster for the duration of one command.

import { formatRoughMs, KvorumError, type Region } from "@kvorum/base";
import { ofOneHistory } from "@kvorum/cluster";
import {
  ClusterConnections,
  type ClusterRecord,
  grpcAddressOf,
  mustFindCluster,
  runningNodes,
} from "@kvorum/launchers";
import { Kv, type KvProvenance, openSubmitter, type Submitter } from "@kvorum/sdk";
import { regionCodeOf, resolveClientRegion } from "@kvorum/wan";
import type { ConsistencyOptions } from "../input/consistency-options.ts";
import { type AdviceRequest, withAdvice } from "./advise.ts";
import type { CliContext } from "./cli-context.ts";

export interface ClientOptions {
  readonly cluster?: string;
  readonly region?: string;
  readonly timeout: number;
  /** Absent: the default one. */
  readonly database?: string;
  /** Of commands that read; absent: the command writes. */
  readonly consistency?: ConsistencyOptions["consistency"];
  /** The command runs until interrupted, regardless of the cluster's state. */
  readonly isLongRunning?: boolean;
}

type Work<T> = (kv: Kv, call: { readonly timeoutMs: number }, submitter: Submitter) => Promise<T>;

/**
 * Opens a client in the region that the user named, runs `work` with it and closes it.
 * @param work receives the remaining time: the user's timeout includes connecting
 * @throws KvorumError cluster_not_found, unreachable — no node is running
 * @throws KvorumError no_leader, region_fenced — the cluster cannot serve the request; the error includes advice
 */
export async function withClient<T>(context: CliContext, options: ClientOptions, work: Work<T>): Promise<T> {
  const { shared, directory } = context;
  if (shared === null) {
    // Asking Compose for the cluster takes time, which must not count towards the timeout.
    const record = mustFindCluster(directory, options.cluster);
    const open = async (): Promise<OpenClient> => {
      const submitter = await connect(record, options);
      return { submitter, bookmark: undefined, release: () => submitter.close() };
    };
    return await withAdvice(adviceRequestFrom(record, options), () => withOpenClient(context, options, open, work));
  }
  const reuse = async (): Promise<OpenClient> => {
    const { bookmark } = shared;
    return { submitter: await shared.submitterIn(options.region), bookmark, release: (seen) => shared.saw(seen) };
  };
  const run = (): Promise<T> => withOpenClient(context, options, reuse, work);
  return shared.record === null ? await run() : await withAdvice(adviceRequestFrom(shared.record, options), run);
}

function adviceRequestFrom(record: ClusterRecord, options: ClientOptions): AdviceRequest {
  const { cluster, timeout, consistency } = options;
  const isForLeader = needsLeaderNow(options);
  const wants = consistency === undefined ? "write" : consistency === "eventual" ? "eventual_read" : "read";
  return { record, named: cluster, region: regionFrom(record, options), wants, isForLeader, timeoutMs: timeout };
}

function needsLeaderNow({ consistency, isLongRunning = false }: ClientOptions): boolean {
  return !isLongRunning && (consistency === undefined || consistency === "strong");
}

async function withOpenClient<T>(
  context: CliContext,
  options: ClientOptions,
  open: () => Promise<OpenClient>,
  work: Work<T>,
): Promise<T> {
  const startedAtMs = performance.now();
  const { database, timeout } = options;
  const { submitter, bookmark, release } = await open();
  const onClose = (): void => undefined;
  const kv = new Kv({ submitter, database, consistency: "strong", timeoutMs: timeout, bookmark, onClose });
  try {
    if (context.shared === null && needsLeaderNow(options)) {
      await warmUp(kv, timeout / 2);
    }
    const leftMs = Math.max(1, Math.floor(timeout - (performance.now() - startedAtMs)));
    return await work(kv, { timeoutMs: leftMs }, submitter).catch((error: unknown) => {
      // The SDK knows only what was left of the user's timeout.
      if (error instanceof KvorumError) {
        error.message = error.message.replace(`within ${leftMs} ms`, `within ${timeout} ms`);
      }
      throw error;
    });
  } finally {
    release(kv.bookmark);
    kv.close();
  }
}

/**
 * Connects first, so that the printed latency excludes connection setup, as in a long-running program. Errors are
 * ignored: the real operation hits them again.
 */
async function warmUp(kv: Kv, timeoutMs: number): Promise<void> {
  await kv.get(["kvorum"], { consistency: "strong", timeoutMs: Math.max(1, Math.floor(timeoutMs)) }).catch(() => null);
}

/** An open client and its initial bookmark. */
interface OpenClient {
  readonly submitter: Submitter;
  readonly bookmark: string | undefined;
  /** Called when the command ends, with its final bookmark. */
  release(bookmark: string): void;
}

/**
 * Like withClient, for cluster-wide commands that use encoded keys and values.
 * @throws KvorumError cluster_not_found, unreachable — no node is running
 * @throws KvorumError data_mismatch — the hosts of the cluster file have several histories
 */
export async function withSubmitter<T>(
  context: CliContext,
  options: ClientOptions,
  work: (submitter: Submitter, record: ClusterRecord) => Promise<T>,
): Promise<T> {
  const record = mustFindCluster(context.directory, options.cluster);
  if (record.site.kind === "hosts") {
    await assertOneHistory(record);
  }
  return await withAdvice(adviceRequestFrom(record, options), async () => {
    const submitter = await connect(record, options);
    try {
      return await work(submitter, record);
    } finally {
      submitter.close();
    }
  });
}

/** A client uses whichever history answers first, so it could export from or import into the wrong cluster. */
async function assertOneHistory(record: ClusterRecord): Promise<void> {
  using connections = new ClusterConnections(record);
  // A token may have access to data but not to statuses. Other refusals recur when the client connects.
  ofOneHistory(await connections.statuses().catch(() => []));
}

/** @throws KvorumError unreachable — no node of the cluster runs, or none answers */
export async function connect(
  record: ClusterRecord,
  options: Pick<ClientOptions, "region" | "timeout">,
): Promise<Submitter> {
  return openSubmitter(await addressesOf(record), {
    region: regionFrom(record, options),
    timeoutMs: options.timeout,
    ...record.access,
  });
}

function regionFrom({ topology }: ClusterRecord, { region }: Pick<ClientOptions, "region">): Region {
  return region === undefined ? topology.primaryRegion : resolveClientRegion(topology, regionCodeOf(topology, region));
}

async function addressesOf(record: ClusterRecord): Promise<readonly string[]> {
  const running = await runningNodes(record);
  if (running.length === 0) {
    const start = record.site.startCommandOf?.(record);
    throw new KvorumError(
      "unreachable",
      `none of the ${record.datacenters.length} nodes of ${record.directory} is running`,
      {
        ...(start === undefined ? {} : { remedy: `to start the cluster: ${start}` }),
      },
    );
  }
  // By name: behind port mappings (containers) the cluster's advertised addresses are unreachable.
  return running.map((node) => `${node.datacenter}=${grpcAddressOf(node)}`);
}

/**
 * Describes which replica served a read.
 * @param tookMs the client's latency; absent if not measured, or for several responses
 */
export function formatProvenance({ datacenter, ageMs, strong }: KvProvenance, tookMs?: number): string {
  const age = Number.isFinite(ageMs) ? `at most ${Math.ceil(ageMs)} ms old` : "of unknown age";
  const took = tookMs === undefined ? "" : ` in ${formatRoughMs(tookMs)}`;
  return strong ? `strong read served by ${datacenter}${took}` : `read at ${datacenter}${took}, ${age}`;
}

/** JSON has no Infinity, and the null that would replace it passes for fresh. So an unknown age is the largest double. */
export function provenanceToJson(provenance: KvProvenance | null): KvProvenance | null {
  return provenance && { ...provenance, ageMs: Math.min(provenance.ageMs, Number.MAX_VALUE) };
}

/** Returns the result of `work`, and its duration. */
export async function timed<T>(work: () => Promise<T>): Promise<readonly [result: T, tookMs: number]> {
  const startedAtMs = performance.now();
  const result = await work();
  return [result, performance.now() - startedAtMs];
}

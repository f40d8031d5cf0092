// Takes the paths of a load through every live node, so that V8 has compiled them by the time that they are measured. A new process
// compiles on the cores for which the operations wait. The warm-up writes one key, and deletes it afterwards.
import type { Cluster, ClusterNode, ClusterNodeStatus } from "@kvorum/cluster";
import type { JournalCursor } from "@kvorum/protocol";
import type { KvObserver } from "@kvorum/sdk";
import { createLatencyMatrix } from "@kvorum/wan";
import {
  BUSY_WAKE_DELAY_MS,
  JOURNAL_INTERVAL_MS,
  JOURNAL_TIMEOUT_MS,
  OPERATION_TIMEOUT_MS,
  PROBE_KEY_PART,
  QUIESCE_TIMEOUT_MS,
} from "../limits.ts";

/** The operations that every live node serves before the links are checked. */
const WARM_UP = {
  /** Both leave CPU time for the compilers' threads. A write reaches every node, and its path is the longest. */
  writeIntervalMs: 10,
  readIntervalMs: 50,
  /** The timers are checked after every second read of the journals, which gives ten samples per node. */
  windowReads: 2,
  /** Half of the share at which a run counts as unreliable. */
  lateShareMax: 0.05,
  /** On few cores the timers stay late under this load. There, each further process needs about this long to compile its code. */
  processMsMax: 1_200,
  durationMsMax: 12_000,
  /** A node whose journal has had this many records is warm: it has applied hundreds of entries during a run or a warm-up. */
  journalRecords: 1_000,
  valueBytes: 100,
  /** Writes need every link to have this bandwidth, over twenty times what they use. */
  bytesPerSecondMin: 500_000,
} as const;
const KEY = [PROBE_KEY_PART, "warm-up"] as const;

/**
 * Lasts until the nodes' timers are on time under its load, within a bound. Does nothing if every node has been measured before.
 * Never rejects: a cluster that cannot serve fails the run later, with a better message.
 */
export async function warmUp(
  cluster: Cluster,
  statuses: readonly ClusterNodeStatus[],
  signal: AbortSignal,
  observer: KvObserver | undefined,
): Promise<void> {
  const journals = cluster.nodes.map((node) => new FollowedJournal(node));
  await Promise.all(journals.map((journal) => journal.read()));
  if (journals.every(({ recordCount }) => recordCount >= WARM_UP.journalRecords)) {
    return;
  }
  // The run waits until a delayed region has applied these writes.
  const isWorthWaiting = statuses.every(({ replicationDelayMs = 0 }) => replicationDelayMs <= QUIESCE_TIMEOUT_MS);
  const mayWrite = isWorthWaiting && (await hasSpareBandwidth(cluster).catch(() => false));
  const warm = new AbortController();
  const load = { mayWrite, observer, signal: warm.signal };
  await Promise.allSettled([
    ...statuses.map((status) => exercise(cluster, status, load)),
    awaitTimersOnTime(cluster, journals, signal).finally(() => warm.abort()),
  ]);
}

/** Reads a node's journal as a run does: a node takes other paths then, and discards code that was compiled without them. */
class FollowedJournal {
  readonly #node: ClusterNode;
  #cursor: JournalCursor | null = null;
  #commitsFromIndex = 0;

  constructor(node: ClusterNode) {
    this.#node = node;
  }

  /** Since the start of the node. */
  get recordCount(): number {
    return this.#cursor?.sequence ?? 0;
  }

  /** @returns how late the node's timers were since the last call, in ms; none if it does not respond */
  async read(): Promise<readonly number[]> {
    const request = { cursor: this.#cursor, commitsFromIndex: this.#commitsFromIndex, isMeasuring: false };
    const observation = await this.#node.observe?.(request, JOURNAL_TIMEOUT_MS).catch(() => undefined);
    if (observation === undefined) {
      return [];
    }
    this.#cursor = observation.journal.next;
    this.#commitsFromIndex = observation.status.appliedIndex + 1;
    return observation.schedulingDelaysMs;
  }
}

async function awaitTimersOnTime(
  { clock, nodes, sharedProcesses }: Cluster,
  journals: readonly FollowedJournal[],
  signal: AbortSignal,
): Promise<void> {
  // The datacenters of a process compile their code once.
  const processes = (sharedProcesses ?? []).reduce((count, { length }) => count - length + 1, nodes.length);
  const untilMs = clock.nowMs() + Math.min(WARM_UP.durationMsMax, (processes - 1) * WARM_UP.processMsMax);
  let isOnTime: boolean;
  do {
    const delaysMs: number[] = [];
    for (let read = 0; read < WARM_UP.windowReads; read++) {
      await clock.sleepUntil(clock.nowMs() + JOURNAL_INTERVAL_MS, signal);
      delaysMs.push(...(await Promise.all(journals.map((journal) => journal.read()))).flat());
    }
    isOnTime = delaysMs.filter((it) => it >= BUSY_WAKE_DELAY_MS).length <= WARM_UP.lateShareMax * delaysMs.length;
  } while (!isOnTime && clock.nowMs() < untilMs && !signal.aborted);
}

/** Eventual reads at one datacenter until the signal, and at the leader also writes and strong reads. */
async function exercise(
  cluster: Cluster,
  { datacenter, region, role }: ClusterNodeStatus,
  load: { readonly mayWrite: boolean; readonly observer: KvObserver | undefined; readonly signal: AbortSignal },
): Promise<void> {
  const { clock } = cluster;
  const { mayWrite, observer, signal } = load;
  using client = await cluster.openClient({
    datacenter,
    region,
    observer,
    name: "warm-up",
    timeoutMs: OPERATION_TIMEOUT_MS,
  });
  const isWriter = role === "leader" && mayWrite;
  while (!signal.aborted) {
    await Promise.all([
      client.get(KEY, { consistency: "eventual" }),
      ...(isWriter ? [client.set(KEY, new Uint8Array(WARM_UP.valueBytes)), client.get(KEY)] : []),
      clock.sleepUntil(clock.nowMs() + (isWriter ? WARM_UP.writeIntervalMs : WARM_UP.readIntervalMs), signal),
    ]);
  }
  if (isWriter) {
    await client.delete(KEY);
  }
}

/** On a thin or faulty link, the writes would leave a backlog for the run to measure. */
async function hasSpareBandwidth(cluster: Cluster): Promise<boolean> {
  const { settings } = createLatencyMatrix(cluster.topology);
  const links = cluster.nodes.flatMap((from) => cluster.nodes.map((to) => settings(from.datacenter, to.datacenter)));
  return (
    links.every((link) => link.bandwidthBytesPerSecond >= WARM_UP.bytesPerSecondMin && link.lossPercent === 0) &&
    (await cluster.links()).active.length === 0
  );
}

// The API of a TypeScript scenario's `play` function. It runs alongside the workloads from the start of the load, and
// its measurements, counts and checks go into the same report.
import { createPrng, KvorumError, type Prng, parseRegion, type Region } from "@kvorum/base";
import type { Cluster, ClusterKv, ClusterNodeStatus, FaultAction, FaultEffect } from "@kvorum/cluster";
import { parseVersionstampHex } from "@kvorum/keyspace";
import type { Check } from "@kvorum/report";
import type { KvKey } from "@kvorum/sdk";
import { resolveClientRegion, type Topology } from "@kvorum/wan";
import { PROBE_KEY_PART, PROBE_POLL_MS, PROBE_RETRY_MS, PROBE_TIMEOUT_MS } from "../limits.ts";
import { OPERATION_KINDS, type OperationKind } from "../recording/operation-kind.ts";
import { PendingOperations } from "../recording/pending-operations.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { Timeline } from "../timeline/timeline.ts";
import { LinkedAbortController } from "./linked-abort-controller.ts";
import type { Participants } from "./participants.ts";

/** Passed to a scenario's `play` function. Times are ms since the start of the load. */
export interface Stage {
  readonly topology: Topology;
  /** A seeded random stream. Use no other randomness, so that a run on virtual time is reproducible. */
  readonly random: Prng;
  /** Aborted when the run stops early, or the script has failed. Its clients are then closed. */
  readonly signal: AbortSignal;
  /** When the scenario's last phase ends. The run waits for a script that returns later. */
  readonly endAtMs: number;
  nowMs(): number;
  /** Resolves at that time, or when the run stops early. */
  until(atMs: number): Promise<void>;
  /** Opens a client that is closed with the run. `bookmark`: the session to resume. */
  openClient(region: string, bookmark?: string): Promise<ClusterKv>;
  /** Opens a client that measures the time to visibility in a region. Its reads count in no other result. */
  openProbe(region: string): Promise<StageProbe>;
  /** The statuses of the nodes that respond. */
  statuses(): Promise<readonly ClusterNodeStatus[]>;
  /** Injects a fault like a timeline step. It is healed when the load ends. */
  inflict(action: FaultAction): Promise<FaultEffect>;
  /**
   * Records the latency of `work` as an operation of the region. A KvorumError counts as a failed operation, and gives
   * null. Any other exception, such as a failed assertion, is rethrown.
   */
  measure<T>(region: string, kind: OperationKind, work: () => Promise<T>): Promise<T | null>;
  /** Adds to a count of the workload `play`. */
  count(name: string, by: number): void;
  /** Adds a check to the report's expectations. */
  check(check: Check): void;
}

/** Measures when writes become visible in one region. */
export interface StageProbe {
  /**
   * Call it as soon as a write is acknowledged. It polls `key` with eventual reads, and records the time until the start of the first
   * that returns this version or a later one, as the region's `timeToVisibleMs`.
   * @returns that time in ms; null if the version was not seen within 10 s, which counts in `probesUnseen`
   */
  timeToVisible(key: KvKey, versionstamp: string): Promise<number | null>;
}

/** A script as the runner calls it. */
export type Play = (stage: Stage, context: PlayContext) => Promise<void>;

export interface PlayContext {
  readonly cluster: Pick<Cluster, "mode" | "clock">;
  /** Aborted when the load has ended, the script has failed, or the run is stopped. */
  readonly ended: AbortSignal;
  /** Stops the script with a failed check. */
  fail(detail: string): void;
}

/** What a play recorded. Mutable; written by its stage. */
export class StageNotes {
  readonly pending = new PendingOperations();
  readonly #counts = new Map<string, number>();
  readonly #checks: Check[] = [];

  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }

  get checks(): readonly Check[] {
    return this.#checks;
  }

  count(name: string, by: number): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + by);
  }

  check(check: Check): void {
    this.#checks.push(check);
  }
}

export interface StageParts {
  readonly cluster: Cluster;
  readonly seed: number;
  readonly signal: AbortSignal;
  readonly originAtMs: number;
  readonly endAtMs: number;
  readonly notes: StageNotes;
  readonly recorder: RunRecorder;
  readonly participants: Participants;
  readonly timeline: Timeline;
}

/** Resolves when the script has returned or failed, or the run is stopped. The workloads continue after its failure. */
export async function runPlay(play: Play, parts: StageParts, loadEnded: AbortSignal): Promise<void> {
  if (parts.signal.aborted) {
    return;
  }
  const stopping = new LinkedAbortController(parts.signal);
  const { signal } = stopping;
  const fail = (detail: string): void => {
    if (!signal.aborted) {
      parts.notes.check({ name: "script: ran without an exception", ok: false, detail });
      stopping.abort();
    }
  };
  const context = { cluster: parts.cluster, ended: AbortSignal.any([signal, loadEnded]), fail };
  const stopped = new Promise((resolve) => signal.addEventListener("abort", resolve));
  await Promise.race([stopped, play(createStage({ ...parts, signal }), context)]);
}

function createStage(parts: StageParts): Stage {
  const { cluster, signal, originAtMs, notes, recorder, participants, timeline } = parts;
  const clients: ClusterKv[] = [];
  // The concurrent tasks of a stopped script would otherwise keep the cluster from quiescing.
  signal.addEventListener("abort", () => clients.map((client) => client[Symbol.dispose]()));
  signal.addEventListener("abort", () => notes.pending.abandon());
  const open = async (
    name: string,
    options: { bookmark?: string | undefined; isProbe?: boolean },
  ): Promise<ClusterKv> => {
    const region = resolveClientRegion(cluster.topology, name);
    const request = { name: "play", region, bookmark: options.bookmark };
    const client = await participants.open(request, { ...options, pending: notes.pending });
    signal.throwIfAborted();
    clients.push(client);
    return client;
  };
  return {
    topology: cluster.topology,
    random: createPrng(parts.seed, "play"),
    signal,
    endAtMs: parts.endAtMs,
    nowMs: () => cluster.clock.nowMs() - originAtMs,
    until: async (atMs) => {
      signal.throwIfAborted();
      await cluster.clock.sleepUntil(originAtMs + atMs, signal);
    },
    openClient: (region, bookmark) => open(region, { bookmark }),
    openProbe: async (region) => createProbe(await open(region, { isProbe: true }), parseRegion(region), parts),
    statuses: async () => {
      const answers = await Promise.allSettled(cluster.nodes.map((node) => node.status()));
      return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
    },
    inflict: (action) => timeline.inflict(action),
    measure: async (region, kind, work) => {
      const where = resolveClientRegion(cluster.topology, region);
      if (!OPERATION_KINDS.includes(kind)) {
        throw new TypeError(`measure() has no kind ${JSON.stringify(kind)}; there are ${OPERATION_KINDS.join(", ")}`);
      }
      const intendedAtMs = cluster.clock.nowMs();
      try {
        const pending = work();
        if (typeof pending?.then !== "function") {
          throw new TypeError("the function of measure() returned no promise, so it would measure 0 ms; add `return`");
        }
        const result = await pending;
        recorder.succeeded({ region: where, kind, intendedAtMs, endedAtMs: cluster.clock.nowMs() });
        return result;
      } catch (thrown) {
        if (signal.aborted || !(thrown instanceof KvorumError)) {
          throw thrown;
        }
        recorder.failed({ region: where, kind, intendedAtMs, endedAtMs: cluster.clock.nowMs() }, thrown.code);
        return null;
      }
    },
    count: (name, by) => notes.count(name, by),
    check: (check) => notes.check(check),
  };
}

function createProbe(
  client: ClusterKv,
  region: Region,
  { cluster: { clock }, recorder, signal }: StageParts,
): StageProbe {
  return {
    timeToVisible: async (key, versionstamp) => {
      parseVersionstampHex(versionstamp);
      const ackedAtMs = clock.nowMs();
      for (let atMs = ackedAtMs; atMs < ackedAtMs + PROBE_TIMEOUT_MS; atMs = clock.nowMs()) {
        // Nodes identify a read by its first key, which tells this one from the reads that the script measures.
        const entries = await client
          .getMany([[PROBE_KEY_PART], key], { consistency: "eventual" })
          .catch((thrown: unknown) => {
            if (signal.aborted || !(thrown instanceof KvorumError)) {
              throw thrown;
            }
            return null;
          });
        if ((entries?.[1]?.versionstamp ?? "") >= versionstamp) {
          recorder.probed(region, { ackedAtMs, atMs, isVisible: true });
          return atMs - ackedAtMs;
        }
        await clock.sleepUntil(atMs + (entries === null ? PROBE_RETRY_MS : PROBE_POLL_MS.dense), signal);
      }
      recorder.probed(region, { ackedAtMs, atMs: clock.nowMs(), isVisible: false });
      return null;
    },
  };
}

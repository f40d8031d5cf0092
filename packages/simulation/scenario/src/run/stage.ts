// The API of a TypeScript scenario's `play` function. It runs alongside the workloads from the start of the load, and
// its measurements, counts and checks go into the same report.
import { createPrng, KvorumError, type Prng, parseRegion } from "@kvorum/base";
import type { Cluster, ClusterKv, ClusterNodeStatus, FaultAction, FaultEffect } from "@kvorum/cluster";
import type { Topology } from "@kvorum/wan";
import type { OperationKind } from "../recording/operation-kind.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { Check } from "../report/report.ts";
import type { Timeline } from "../timeline/timeline.ts";
import type { Participants } from "./participants.ts";

/** Passed to a scenario's `play` function. Times are ms since the start of the load. */
export interface Stage {
  readonly topology: Topology;
  /** A seeded random stream. Use no other randomness, so that a run on virtual time is reproducible. */
  readonly random: Prng;
  /** Aborted when the run stops early. */
  readonly signal: AbortSignal;
  nowMs(): number;
  /** Resolves at that time, or when the run stops early. */
  until(atMs: number): Promise<void>;
  /** Opens a client that is closed with the run. `bookmark`: the session to resume. */
  openClient(region: string, bookmark?: string): Promise<ClusterKv>;
  /** The statuses of the nodes that respond. */
  statuses(): Promise<readonly ClusterNodeStatus[]>;
  /** Injects a fault like a timeline step. It is healed when the load ends. */
  inflict(action: FaultAction): Promise<FaultEffect>;
  /**
   * Records the latency of `work` as an operation of the region. An exception counts as a failure and is not rethrown.
   */
  measure<T>(region: string, kind: OperationKind, work: () => Promise<T>): Promise<T | null>;
  /** Adds to a count of the workload `play`. */
  count(name: string, by: number): void;
  /** Adds a check to the report's expectations. */
  check(check: Check): void;
}

/** What a play recorded. Mutable; written by its stage. */
export class StageNotes {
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
  readonly notes: StageNotes;
  readonly recorder: RunRecorder;
  readonly participants: Participants;
  readonly timeline: Timeline;
}

export function createStage(parts: StageParts): Stage {
  const { cluster, signal, originAtMs, notes, recorder, participants, timeline } = parts;
  return {
    topology: cluster.topology,
    random: createPrng(parts.seed, "play"),
    signal,
    nowMs: () => cluster.clock.nowMs() - originAtMs,
    until: (atMs) => cluster.clock.sleepUntil(originAtMs + atMs, signal),
    openClient: (region, bookmark) => participants.open({ name: "play", region: parseRegion(region), bookmark }),
    statuses: async () => {
      const answers = await Promise.allSettled(cluster.nodes.map((node) => node.status()));
      return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
    },
    inflict: (action) => timeline.inflict(action),
    measure: async (region, kind, work) => {
      const where = parseRegion(region);
      const intendedAtMs = cluster.clock.nowMs();
      try {
        const result = await work();
        recorder.succeeded({ region: where, kind, intendedAtMs, endedAtMs: cluster.clock.nowMs() });
        return result;
      } catch (thrown) {
        recorder.failed(
          { region: where, kind, intendedAtMs, endedAtMs: cluster.clock.nowMs() },
          KvorumError.from(thrown).code,
        );
        return null;
      }
    },
    count: (name, by) => notes.count(name, by),
    check: (check) => notes.check(check),
  };
}

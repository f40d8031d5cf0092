// The API of a TypeScript scenario's `play` function. It runs alongside the workloads from the start of the load, and
// its calls, counts and checks go into the same report.
import type { Prng } from "@kvorum/base";
import type { ClusterKv, ClusterNodeStatus, FaultAction, FaultEffect } from "@kvorum/cluster";
import type { OperationKind } from "@kvorum/measurements";
import type { KvKey } from "@kvorum/sdk";
import type { Topology } from "@kvorum/wan";
import type { FaultInput } from "./schema/timeline-schema.ts";
import type { ScriptApps } from "./workload/script-apps.ts";

/** Passed to a scenario's `play` function. Times are ms since the start of the load. */
export interface Stage<App = unknown> extends ScriptApps<App> {
  readonly topology: Topology;
  /** A random stream that the seed decides, also on a real cluster. */
  readonly random: Prng;
  /** Aborted when the run stops early, or the script has failed. Its clients are then closed. */
  readonly signal: AbortSignal;
  /** When the scenario's last phase ends. The run waits for a script that returns later. */
  readonly endAtMs: number;
  nowMs(): number;
  /** Resolves at that time, or when the run stops early. */
  until(atMs: number): Promise<void>;
  /** Opens a client whose reads and writes are all recorded, and that is closed with the run. `bookmark`: the session to resume. */
  openClient(region: string, bookmark?: string): Promise<ClusterKv>;
  /** Opens a client that measures the time to visibility in a region. Its reads count in no other result. */
  openProbe(region: string): Promise<StageProbe>;
  /** The statuses of the nodes that respond. */
  statuses(): Promise<readonly ClusterNodeStatus[]>;
  /** Injects a fault like a timeline step. It is healed when the load ends. */
  inflict(fault: FaultInput | FaultAction): Promise<FaultEffect>;
  /**
   * Records `work` as one operation of the region, in place of the calls that it makes. If they contradict the region or the kind,
   * a check fails. A KvorumError counts as a failed operation, and gives null. Any other exception is rethrown.
   */
  measure<T>(region: string, kind: OperationKind, work: () => Promise<T>): Promise<T | null>;
  /** Adds to a count of the workload `play`. */
  count(name: string, by: number): void;
  /** Adds a check to the report's expectations. */
  check(check: StageCheck): void;
}

/** A condition that a script has tested. */
export interface StageCheck {
  readonly name: string;
  /** A function is called at once. Anything but a boolean, such as a promise, is a TypeError. */
  readonly ok: boolean | (() => boolean);
  /** What was found. */
  readonly detail?: string | undefined;
  /** Why the check is inconclusive. */
  readonly notJudged?: string | undefined;
}

/** Measures when writes become visible in one region. */
export interface StageProbe {
  /**
   * Call it as soon as a write or a delete is acknowledged. It polls `key` with eventual reads, and records the time until the start
   * of the first that sees this commit or a later one, as the region's `timeToVisibleMs`.
   * @returns that time in ms; null if the commit was not seen within 10 s plus any deliberate delay, which counts in `probesUnseen`
   */
  timeToVisible(key: KvKey, versionstamp: string): Promise<number | null>;
}

export type Play = (stage: Stage) => Promise<void>;

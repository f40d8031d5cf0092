// The interface between a run and a workload: its clients execute planned operations, and it reports counts and checks
// at the end.
//
// The run owns the schedule, and the driver defines the operations. A driver is created before the load, prepared
// (clients opened, initial data written), called to execute operations, and finished once the cluster is healed and
// quiescent.

import { type Prng, parseRegion, type Region } from "@kvorum/base";
import type { ClientOptions, ClusterClock, ClusterKv } from "@kvorum/cluster";
import type { OperationKind } from "@kvorum/measurements";
import type { Check } from "@kvorum/report";
import type { AcknowledgedWrites } from "../recording/acknowledged-writes.ts";
import type { RecordedClient } from "../recording/client-history.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { LoadPhase } from "./arrivals.ts";
import type { InOneRegion } from "./load-schema.ts";
import type { ScriptApps } from "./script-apps.ts";

/** An operation with a due time. Drivers add their own fields. */
export interface PlannedOperation {
  /** Ms since the start of the load; ascending. Latency counts from here. */
  readonly atMs: number;
}

export interface WorkloadContext {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly writes: AcknowledgedWrites;
  /** This workload's own seeded random stream. */
  readonly random: Prng;
  readonly primaryRegion: Region;
  /** The longest deliberate delay of a region, in ms. Default: 0. */
  readonly longestDelayMs?: number;
  /** Aborted when the run stops early. */
  readonly signal: AbortSignal;
  /** The run closes any client that the driver leaves open. @throws KvorumError unreachable, deadline_exceeded */
  readonly openClient: (request: ClientRequest) => Promise<ClusterKv>;
  /** The share of its preloaded keys that a workload writes. Default: 1. */
  readonly preloadShare?: number;
  /** Blocks a client's event loop, as a long computation does. Only the simulator can. */
  readonly blockClient?: (client: ClusterKv, durationMs: number) => void;
  /** Only the run of a script has it. */
  readonly functions?: FunctionPort | undefined;
}

/** Runs a script's functions, and records them with their calls. */
export interface FunctionPort {
  /** The request's name and region select the row of the report. */
  openClient(request: ClientRequest): Promise<FunctionClient>;
}

export interface FunctionClient {
  /** Never rejects: a failure is recorded. */
  run(intendedAtMs: number, work: (kv: ClusterKv, apps: ScriptApps) => unknown): Promise<void>;
  /** Records an operation that was not started. */
  refuse(intendedAtMs: number): void;
}

/** A driver's options for a client; the run sets the timeout. */
export type ClientRequest = Omit<ClientOptions, "timeoutMs" | "observer"> & Pick<RecordedClient, "session">;

/** Whether a forced failover removed this commit from the log. The durability check verifies that the loss was reported. */
export type IsLost = (versionstamp: string) => boolean;

export abstract class WorkloadDriver<
  Operation extends PlannedOperation = PlannedOperation,
  Workload extends WorkloadSubject = WorkloadSubject,
> {
  readonly name: string;
  readonly kind: string;
  /** The region that its clients are in, or start in. */
  readonly region: Region;
  protected readonly workload: InOneRegion<Workload>;
  protected readonly context: WorkloadContext;

  /** @param name the workload's name in expectations and in the report */
  constructor(workload: InOneRegion<Workload>, name: string, context: WorkloadContext) {
    this.name = name;
    this.kind = workload.kind;
    this.region = parseRegion(workload.clientRegion);
    this.workload = workload;
    this.context = context;
  }

  /** The counts that `metric: workload` expectations refer to, by name. Complete after `finish`. */
  abstract get counts(): Readonly<Record<string, number>>;

  /** The checks that must pass in any run. Complete after `finish`. */
  abstract get checks(): readonly Check[];

  /**
   * Opens clients and writes the initial data. The simulator retries it. @throws KvorumError unreachable,
   * deadline_exceeded, …
   */
  abstract prepare(): Promise<void>;

  /** The operations of all phases, in time order. The seed determines them, whatever the cluster does. */
  abstract plan(phases: readonly LoadPhase[]): Iterable<Operation>;

  /** Never rejects: a failure is recorded. `intendedAtMs` is by the clock. */
  abstract execute(operation: Operation, intendedAtMs: number): Promise<void>;

  /** Records a due operation that was rejected because too many are in flight. */
  refuse(operation: Operation, intendedAtMs: number): void {
    const due = { region: this.regionOf(operation), kind: this.kindOf(operation), intendedAtMs };
    this.context.recorder.failed({ ...due, endedAtMs: intendedAtMs }, "resource_exhausted");
  }

  /** After the load, on a healed cluster: the final checks. Listeners and watchers end. Never rejects. */
  finish(_isLost: IsLost): Promise<void> {
    return Promise.resolve();
  }

  /** The latency metric that includes the operation. */
  kindOf(_operation: Operation): OperationKind {
    return "write";
  }

  /** The region whose metrics include the operation. */
  protected regionOf(_operation: Operation): Region {
    return this.region;
  }
}

interface WorkloadSubject {
  readonly kind: string;
}

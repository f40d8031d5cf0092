// What one workload of a scenario is to the run: clients that carry out planned operations, and what they make of it in the end.
//
// The run owns the schedule's clock, the drivers own what an operation does. A driver is made before the load, prepared (clients
// opened, first data written), asked to execute operations, and finished when the cluster is whole and at rest again.
import { type Prng, parseRegion, type Region } from "@kvorum/base";
import type { ClientOptions, ClusterClock, ClusterKv } from "@kvorum/cluster";
import type { AcknowledgedWrites } from "../recording/acknowledged-writes.ts";
import type { RecordedClient } from "../recording/client-history.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { Check } from "../report/report.ts";
import type { LoadPhase } from "./arrivals.ts";

/** Something that is due at a moment. What else it says is the driver's own. */
export interface PlannedOperation {
  /** Ms since the start of the load; ascending. Latency counts from here. */
  readonly atMs: number;
}

export interface WorkloadContext {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly writes: AcknowledgedWrites;
  /** A stream of the seed for this workload alone. */
  readonly random: Prng;
  readonly primaryRegion: Region;
  /** Aborted when the run is to end early. */
  readonly signal: AbortSignal;
  /** Opened for the run, which closes what its driver has not closed. @throws KvorumError unreachable, deadline_exceeded */
  readonly openClient: (request: ClientRequest) => Promise<ClusterKv>;
  /** Blocks a client's event loop, as a long computation does. Only the simulator can. */
  readonly blockClient?: (client: ClusterKv, durationMs: number) => void;
}

/** A client as a driver asks for it; how long its operations may take is the run's to say. */
export type ClientRequest = Omit<ClientOptions, "timeoutMs" | "observer"> & Pick<RecordedClient, "session">;

/** Whether a forced failover removed this commit from the log. The durability check verifies that the loss was reported. */
export type IsLost = (versionstamp: string) => boolean;

export abstract class WorkloadDriver<
  Operation extends PlannedOperation = PlannedOperation,
  Workload extends WorkloadSubject = WorkloadSubject,
> {
  readonly name: string;
  readonly kind: string;
  /** Where its clients are, or begin. */
  readonly region: Region;
  protected readonly workload: Workload;
  protected readonly context: WorkloadContext;

  /** @param name what the workload is called in expectations and in the report */
  constructor(workload: Workload, name: string, context: WorkloadContext) {
    this.name = name;
    this.kind = workload.kind;
    this.region = parseRegion(workload.clientRegion);
    this.workload = workload;
    this.context = context;
  }

  /** By name; what `figure: workload` expects of. Complete after `finish`. */
  abstract get counts(): Readonly<Record<string, number>>;

  /** What must hold of this workload in any run. Complete after `finish`. */
  abstract get checks(): readonly Check[];

  /** Opens clients and writes what must be there first. The simulator retries it. @throws KvorumError unreachable, deadline_exceeded, … */
  abstract prepare(): Promise<void>;

  /** Everything that is due, of all phases, in the order of time. A seed fixes it, whatever the cluster does. */
  abstract plan(phases: readonly LoadPhase[]): Iterable<Operation>;

  /** Never rejects: a failure is recorded. `intendedAtMs` is by the clock. */
  abstract execute(operation: Operation, intendedAtMs: number): Promise<void>;

  /** It was due and is not started, since too many are in flight. */
  refuse(operation: Operation, intendedAtMs: number): void {
    this.context.recorder.failed(this.regionOf(operation), "resource_exhausted", intendedAtMs);
  }

  /** After the load, on a healed cluster: the final checks. Listeners and watchers end. Never rejects. */
  finish(_isLost: IsLost): Promise<void> {
    return Promise.resolve();
  }

  /** The region whose metrics include the operation. */
  protected regionOf(_operation: Operation): Region {
    return this.region;
  }
}

interface WorkloadSubject {
  readonly kind: string;
  readonly clientRegion: string;
}

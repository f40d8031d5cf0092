// The raw results of a run, from which the report is built. In a sampled run, they describe the simulated part.

import type { ClusterNodeStatus } from "@kvorum/cluster";
import type { Distribution } from "@kvorum/measurements";
import type { JournalQuorum, NodeMeasurements } from "@kvorum/protocol";
import type { ConsistencyRow, FailoverRow, FaultRow, LinkRow, Report, Scheduling } from "@kvorum/report";
import type { Traces } from "../analysis/collect-traces.ts";
import type { RunRecord } from "../analysis/run-record.ts";
import type { AcknowledgedWrites, MissingWrites } from "../recording/acknowledged-writes.ts";
import type { ClusterSampler } from "../recording/cluster-sampler.ts";
import type { EventualReads } from "../recording/eventual-reads.ts";
import type { LinkTrafficLog } from "../recording/link-traffic.ts";
import type { Reconnections } from "../recording/reconnections.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { PlacedPhase, RunPlan } from "../run-plan.ts";
import type { AvailabilitySample } from "../workload/probes/availability-probe.ts";
import type { WorkloadDriver } from "../workload/workload-driver.ts";
import type { ScriptResults } from "./script-ports.ts";
import type { SharedSettings } from "./shared-settings.ts";

export interface Findings {
  readonly startedAt: Date;
  readonly seed: number;
  readonly mode: "live" | "sim";
  readonly aborted: boolean;
  /** Why this run's latencies are unreliable; null if they are reliable. */
  readonly busy: string | null;
  /** Null on virtual time. */
  readonly scheduling: Scheduling | null;
  /** The same for one phase, or for clients that read from the `nearest` datacenters. */
  readonly schedulingIn: (phase: PlacedPhase | undefined, nearest: readonly string[]) => Scheduling | null;
  /** The flushes of the recorded phases, if the cluster is on this machine and its drive is slow. */
  readonly slowFlushMs: Distribution | null;
  readonly plan: RunPlan;
  /** Before the load. */
  readonly statuses: readonly ClusterNodeStatus[];
  readonly links: readonly LinkRow[];
  readonly traffic: LinkTrafficLog;
  readonly record: RunRecord;
  readonly reads: Pick<EventualReads, "all" | "served">;
  readonly reconnections: Reconnections["regions"];
  readonly recorder: RunRecorder;
  readonly nodeMeasurements: readonly NodeMeasurements[];
  /** How the other clients of an existing cluster affected the run. */
  readonly sharing: Pick<SharedSettings, "joinedAudit" | "hasEarlierFaults"> &
    Readonly<Record<"isStillWritten" | "wasDropped", boolean>>;
  readonly conditions: Report["conditions"];
  readonly quorums: readonly JournalQuorum[];
  /** What kept the cluster from quiescing, and what could not be healed. */
  readonly quiesceFailures: readonly string[];
  readonly writes: AcknowledgedWrites;
  readonly lost: MissingWrites;
  readonly consistency: ConsistencyRow;
  readonly drivers: readonly WorkloadDriver[];
  /** Null without an availability probe. */
  readonly availability: readonly AvailabilitySample[] | null;
  readonly faults: readonly FaultRow[];
  readonly failovers: readonly FailoverRow[];
  readonly samples: Pick<ClusterSampler, "replicas" | "machines">;
  readonly spaceTimeTraces: Traces;
  /** Null without a play and without function workloads. */
  readonly script: ScriptResults | null;
}

// All that the runner knows of sampling: one port that runs the load, and one that gives the results. @kvorum/sampling implements both,
// with much of this package's code: ../internals.ts lists it.
import type { Cluster, SamplingControls } from "@kvorum/cluster";
import type { Measured } from "@kvorum/report";
import type { OutageContext } from "../analysis/outages.ts";
import type { Prediction } from "../analysis/predict-visibility.ts";
import type { AcknowledgedWrites } from "../recording/acknowledged-writes.ts";
import type { JournalReader } from "../recording/journal-reader.ts";
import type { RecordingListener } from "../recording/run-recorder.ts";
import type { TimeAbove, TimeAboveQuery } from "../recording/time-above-query.ts";
import type { RunPlan } from "../run-plan.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import type { Timeline } from "../timeline/timeline.ts";
import type { AvailabilitySample } from "../workload/probes/availability-probe.ts";
import type { WorkloadDriver } from "../workload/workload-driver.ts";
import type { Findings } from "./findings.ts";
import type { ScenarioClock } from "./scenario-clock.ts";

/** @throws KvorumError invalid_config — the scenario needs more simulated operations than a run can hold */
export type StartSampling = (options: SampledLoadOptions) => LoadPort;

export interface SampledLoadOptions {
  readonly scenario: Scenario;
  readonly plan: RunPlan;
  readonly cluster: Cluster;
  readonly controls: SamplingControls;
  readonly clock: ScenarioClock;
  readonly drivers: readonly WorkloadDriver[];
  readonly writes: AcknowledgedWrites;
  readonly journals: JournalReader;
  readonly timeline: Timeline;
  readonly seed: number;
  readonly signal: AbortSignal;
}

/** Runs parts of the workloads, and skips the time between them. */
export interface LoadPort {
  readonly listener: RecordingListener;
  /** The share of the work that is done, 0..1. */
  fraction(): number;
  /** Ends when the last operation has. @throws KvorumError invalid_argument, invalid_config — the scenario cannot be sampled */
  run(): Promise<void>;
  /** Call once the cluster is healed and quiescent. */
  finish(): Promise<void>;
  /** Null if nothing was left out, so that the measured results are complete. */
  estimate(context: MetricContext): ResultsPort | null;
}

/** The results at full size, each with its range. */
export interface ResultsPort {
  /** The scenario's duration over the simulated time. */
  readonly scale: number;
  readonly metrics: Omit<Measured, "topology" | "faults">;
  /** What was simulated, and one line for each limit of sampling that the run met. */
  readonly warnings: readonly string[];
  /** Null if nothing of the kind was measured. */
  timeAbove(query: TimeAboveQuery): TimeAbove | null;
}

export interface RegionAvailability {
  readonly context: OutageContext;
  /** The availability probe's samples, or samples derived from the workloads' writes. */
  readonly samples: readonly AvailabilitySample[];
}

/** What both kinds of run build their metrics from. The rows describe what was simulated. */
export interface MetricContext extends Pick<Measured, "links" | "durability" | "workloads"> {
  readonly findings: Findings;
  /** Of the region whose outages count in the metrics. */
  readonly availability: RegionAvailability;
  /** Of every other region that wrote; undefined without a forced failover. */
  readonly otherAvailability: readonly RegionAvailability[] | undefined;
  readonly predict: Prediction;
  readonly rttMs: (a: string, b: string) => number;
}

// How a run executes its workloads: all operations, or sampled parts with the time between them skipped.
import { mustExist } from "@kvorum/base";
import type { Cluster, ClusterClock, SamplingControls } from "@kvorum/cluster";
import { FULLY_SAMPLED_MS_MAX, IN_FLIGHT_MAX, PROGRESS_INTERVAL_SIM_MS_MAX } from "../limits.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { RunPlan } from "../run-plan.ts";
import { runOpenLoop } from "./open-loop.ts";
import type { LoadPort, MetricContext, ResultsPort, SampledLoadOptions, StartSampling } from "./sampling-ports.ts";
import { ScenarioClock } from "./scenario-clock.ts";

/** Between two progress reports, in ms: four a second is smooth enough and costs nothing. */
const PROGRESS_INTERVAL_MS = 250;
/** Progress reports of a long run on virtual time, where a quarter of a second passes in milliseconds. */
const PROGRESS_REPORTS_SIM = 200;

/** The parts of a run that are built on its load's clock. */
export interface LoadParts extends Omit<SampledLoadOptions, "cluster" | "plan" | "controls" | "clock"> {
  readonly recorder: RunRecorder;
}

export interface Load {
  readonly isSampled: boolean;
  /** The clock of phases, faults and probes. It includes any skipped time. */
  readonly clock: ClusterClock;
  /** The cluster, on that clock. */
  readonly cluster: Cluster;
  /** The plan by which polling intervals are chosen. */
  readonly polledPlan: RunPlan;
  readonly progressIntervalMs: number;
  /** The share of the work that is done, if that is not the share of its time. */
  readonly fraction?: () => number;
  /** Call once, before the rest. @throws KvorumError invalid_config — more simulated operations than a run can hold */
  prepare(parts: LoadParts): void;
  /** Each task ends with its last operation. */
  run(originAtMs: number): readonly Promise<void>[];
  /** Call once the cluster is healed and quiescent. */
  finish(): Promise<void>;
  /** Null if nothing was left out, so that the measured results are complete. */
  estimate(context: MetricContext): ResultsPort | null;
}

export class FullLoad implements Load {
  readonly isSampled = false;
  readonly clock: ClusterClock;
  readonly cluster: Cluster;
  readonly polledPlan: RunPlan;
  readonly progressIntervalMs: number;
  #parts: LoadParts | undefined;

  constructor(cluster: Cluster, plan: RunPlan) {
    this.clock = cluster.clock;
    this.cluster = cluster;
    this.polledPlan = plan;
    const simulatedMs = Math.min(plan.totalMs / PROGRESS_REPORTS_SIM, PROGRESS_INTERVAL_SIM_MS_MAX);
    this.progressIntervalMs = Math.max(PROGRESS_INTERVAL_MS, cluster.mode === "sim" ? simulatedMs : 0);
  }

  prepare(parts: LoadParts): void {
    this.#parts = parts;
  }

  run(startAtMs: number): readonly Promise<void>[] {
    const { drivers, signal } = mustExist(this.#parts, "a prepared load");
    return drivers.map((driver) =>
      runOpenLoop({
        operations: driver.plan(this.polledPlan.phases),
        startAtMs,
        clock: this.clock,
        signal,
        inFlightMax: IN_FLIGHT_MAX,
        execute: (operation, intendedAtMs) => driver.execute(operation, intendedAtMs),
        refuse: (operation) => driver.refuse(operation, startAtMs + operation.atMs),
      }),
    );
  }

  async finish(): Promise<void> {}

  estimate(): null {
    return null;
  }
}

export class SampledLoad implements Load {
  readonly isSampled = true;
  readonly clock: ScenarioClock;
  readonly cluster: Cluster;
  readonly polledPlan: RunPlan;
  readonly progressIntervalMs = PROGRESS_INTERVAL_MS;
  readonly #start: (parts: LoadParts) => LoadPort;
  #started: LoadPort | undefined;

  constructor(cluster: Cluster, plan: RunPlan, controls: SamplingControls, startSampling: StartSampling) {
    this.clock = new ScenarioClock(cluster.clock);
    this.cluster = { ...cluster, clock: this.clock };
    // A sampled run is short in simulated time.
    this.polledPlan = { ...plan, totalMs: Math.min(plan.totalMs, FULLY_SAMPLED_MS_MAX) };
    this.#start = (parts) => startSampling({ ...parts, cluster, plan, controls, clock: this.clock });
  }

  readonly fraction = (): number => this.#port.fraction();

  prepare(parts: LoadParts): void {
    this.#started = this.#start(parts);
    parts.recorder.listener = this.#started.listener;
  }

  run(): readonly Promise<void>[] {
    return [this.#port.run()];
  }

  finish(): Promise<void> {
    return this.#port.finish();
  }

  estimate(context: MetricContext): ResultsPort | null {
    return this.#port.estimate(context);
  }

  get #port(): LoadPort {
    return mustExist(this.#started, "a prepared load");
  }
}

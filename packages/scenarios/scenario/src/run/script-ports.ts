// All that the loader and the runner know of scripts: one port that loads them, one that runs them, and their results.
// @kvorum/scripts implements the ports, with much of this package's code: ../internals.ts lists it.
import type { ClientId, Region } from "@kvorum/base";
import type { Cluster, ClusterKv } from "@kvorum/cluster";
import type { Check, Measured, MissedCronJob, PhaseRow, Scheduling, WaitingMessages } from "@kvorum/report";
import type { KvObserver } from "@kvorum/sdk";
import type { Faults } from "../analysis/fault-periods.ts";
import type { Omission } from "../analysis/omission.ts";
import type { Excess } from "../analysis/violations.ts";
import type { Expectation } from "../expectation/expectation-schema.ts";
import type { AcknowledgedWrites, MissingWrites } from "../recording/acknowledged-writes.ts";
import type { RegionRecorder } from "../recording/region-recorder.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { RunPlan } from "../run-plan.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import type { Play } from "../stage.ts";
import type { Timeline } from "../timeline/timeline.ts";
import type { ClientRequest, FunctionPort } from "../workload/workload-driver.ts";

/** Called only for a script, so that a YAML scenario loads none of the code that hosts one. */
export type ImportScripts = () => Promise<ScriptsPort>;

export interface ScriptsPort {
  /**
   * Each call evaluates the user's modules again, so that a run does not see what another left in their variables.
   * @param options.mode of the run that follows, whose clock the modules get
   * @returns the script's exports
   * @throws KvorumError invalid_config — a module throws, is missing or cannot be parsed
   */
  importScript(file: string, options: { readonly mode: Cluster["mode"]; readonly shownPath: string }): Promise<unknown>;
  /** What the returned play throws becomes a failed check. Any other play ends its run with the exception. */
  failingAsCheck(play: Play): Play;
  createRun(options: ScriptRunOptions): ScriptPort;
}

export interface ScriptRunOptions {
  readonly scenario: Pick<Scenario, "application" | "importMetaMain" | "setup" | "teardown" | "expectations">;
  readonly cluster: Cluster;
  readonly recorder: RunRecorder;
  readonly writes: AcknowledgedWrites;
  readonly seed: number;
  /** Whether the clients use the databases of an existing cluster, which may hold other data. */
  readonly hasRealDatabases: boolean;
  /** Aborted when the run stops early. */
  readonly signal: AbortSignal;
  readonly open: (request: ClientRequest, options: OpenOptions) => Promise<ClusterKv>;
}

export interface OpenOptions {
  /** Its reads count in no result. */
  readonly isProbe?: boolean;
  /** Adds to the client's observer. */
  readonly wrap?: (observer: KvObserver, clientId: () => ClientId) => KvObserver;
}

/** The script of one run. The runner uses its members in this order, and `pollProgress` at any time. */
export interface ScriptPort {
  readonly functions: FunctionPort;
  /**
   * Starts the application, and runs the setup. Call it after the workloads have opened their clients.
   * @returns false if the setup failed
   * @throws KvorumError invalid_config — the application does not start
   */
  setUp(): Promise<boolean>;
  /**
   * Resolves when the play has returned or its task has failed, or the run is stopped. The workloads continue after that failure.
   * @throws whatever the play throws
   */
  run(load: ScriptLoad): Promise<void>;
  /** Waits for the calls now in flight, and sends no further ones. */
  stopCalls(): Promise<void>;
  /** Call it only on converged replicas. */
  tearDown(): Promise<void>;
  results(context: ScriptResultsContext): ScriptResults;
  close(): void;
  /** Call it for each progress report. */
  pollProgress(): ScriptProgress;
}

export interface ScriptLoad {
  readonly play: Play | undefined;
  readonly timeline: Timeline;
  /** When the last phase ends, since the start of the load. */
  readonly endAtMs: number;
  /** Aborted when the load has ended. */
  readonly ended: AbortSignal;
}

export interface ScriptProgress {
  /** The method and path of a request that the play has long been waiting for. */
  readonly awaitedRequest: string | undefined;
  /** The play's calls that have not entered the metrics yet. */
  readonly provisional: ReadonlyMap<Region, RegionRecorder>;
}

/** The findings of a run on which those of its script depend. */
export interface ScriptResultsContext {
  readonly plan: RunPlan;
  readonly recorder: RunRecorder;
  readonly lost: MissingWrites;
  readonly scheduling: Scheduling | null;
  readonly sharing: { readonly hasEarlierFaults: boolean };
}

/** A script's parts of the report. */
export interface ScriptResults {
  readonly rows: Pick<Measured, "functions" | "routes" | "jobs">;
  rowsIn(phase: string): Pick<PhaseRow, "functions" | "routes">;
  /** Of the play. */
  readonly counts: ReadonlyMap<string, number>;
  readonly omissions: readonly Omission[];
  readonly missedCronJobs: readonly MissedCronJob[];
  readonly waitingMessages: readonly WaitingMessages[];
  readonly warnings: readonly string[];
  checks(report: Faults): readonly Check[];
  /** The samples that exceeded the upper bound of an expectation. Null unless it is on the latency or failures of a function, job or route. */
  findExcesses(expectation: Expectation, limit: number): readonly Excess[] | null;
}

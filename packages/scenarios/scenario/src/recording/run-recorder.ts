// Records the results of all clients by region, phase and time bucket.

import { type ErrorCode, mustExist, type Region } from "@kvorum/base";
import type { ClusterNodeStatus } from "@kvorum/cluster";
import type { OperationKind } from "@kvorum/measurements";
import { OPERATION_TIMEOUT_MS } from "../limits.ts";
import { ClientSeries } from "./client-series.ts";
import { IntervalCounts } from "./interval-counts.ts";
import { OperationTimes } from "./operation-times.ts";
import { RegionRecorder } from "./region-recorder.ts";
import type { TimeAboveQuery } from "./time-above-query.ts";

/** The code of a call that no cluster would accept, such as a sum on a number. It says nothing about the cluster's health. */
export const INVALID_CALL: ErrorCode = "invalid_argument";

/** A phase of the run, with its bounds in ms since the start of the load. */
export interface RecordedPhase {
  readonly name: string;
  readonly fromMs: number;
  /** Whether its operations are measured. */
  readonly recorded: boolean;
}

/** A completed operation. Times are on the run's clock. */
export interface OperationSample {
  readonly region: Region;
  readonly kind: OperationKind;
  readonly intendedAtMs: number;
  readonly endedAtMs: number;
}

/** A call, an operation, or both. A function's operation has no kind, and its calls are not operations. */
export interface Recording extends Omit<OperationSample, "kind"> {
  /** The latency metric that includes it; null if none does. */
  readonly kind: OperationKind | null;
  /** Null if it succeeded. */
  readonly code: ErrorCode | null;
  /** What it adds to the region's operations. -1 retracts a result. */
  readonly operations: 1 | 0 | -1;
}

export interface RunRecorderOptions {
  readonly phases: readonly RecordedPhase[];
  /** The bucket width of the series. */
  readonly bucketMs: number;
  readonly hasFunctions?: boolean;
}

/** A region's operations by the time at which they were due, and at which they ended. */
type RegionSeries = Readonly<Record<"due" | "ended", ClientSeries>>;

/** A probe that a region has seen, or that the run has stopped waiting for. Times are by the run's clock. */
interface ProbeResult {
  readonly ackedAtMs: number;
  readonly atMs: number;
  readonly isVisible: boolean;
  /** The replica that showed it. */
  readonly datacenter?: string;
}

/** Receives every result, also those outside the recorded phases. */
export interface RecordingListener {
  /** @param code null if it succeeded */
  onOperation(sample: Parameters<RunRecorder["failed"]>[0], code: ErrorCode | null): void;
  onProbe(region: Region, probe: ProbeResult): void;
}

/** Mutable; written by the run's workloads and probes. */
export class RunRecorder {
  listener: RecordingListener | null = null;
  /** Without an availability probe, outages are derived from these. Times are by the run's clock. */
  readonly failedWrites: { region: Region; sentAtMs: number; failedAtMs: number; code: ErrorCode }[] = [];
  /** One element per query of a time above a threshold, in their order; undefined for a query on lag. */
  readonly intervalCounts: readonly (IntervalCounts | undefined)[];
  /** The latencies without the calls of functions. Null in a run without function workloads, where `regions` has the same. */
  readonly otherOperations: Map<Region, RegionRecorder> | null;
  /** Of the recorded phases. */
  readonly operationTimes = new OperationTimes();
  readonly #phases: readonly RecordedPhase[];
  readonly #bucketMs: number;
  readonly #total = new Map<Region, RegionRecorder>();
  readonly #byPhase: ReadonlyMap<string, Map<Region, RegionRecorder>>;
  readonly #series = new Map<Region, RegionSeries>();
  #begunAtMs: number | null = null;
  #delaysMs: ReadonlyMap<string, number> = new Map();

  constructor({ phases, bucketMs, hasFunctions }: RunRecorderOptions, queries: readonly TimeAboveQuery[] = []) {
    this.intervalCounts = queries.map((query) =>
      query.quantity.kind === "lag" ? undefined : new IntervalCounts(query, query.quantity.intervalMs),
    );
    this.otherOperations = hasFunctions ? new Map() : null;
    this.#phases = phases;
    this.#bucketMs = bucketMs;
    this.#byPhase = new Map(phases.map(({ name }) => [name, new Map()]));
  }

  /** Marks the start of the load, which times are relative to. */
  begin(originAtMs: number): void {
    this.#begunAtMs = originAtMs;
  }

  /** By the run's clock, the start of the load. Until then, times are relative to the clock's own origin. */
  get originAtMs(): number {
    return this.#begunAtMs ?? 0;
  }

  /** A time of the run's clock, since the start of the load; null if the load had not begun by then. */
  findLoadMs(atMs: number): number | null {
    return this.#begunAtMs === null || atMs < this.#begunAtMs ? null : atMs - this.#begunAtMs;
  }

  /** In the order in which they were first named. */
  get regions(): readonly RegionRecorder[] {
    return [...this.#total.values()];
  }

  seriesOf(region: Region): RegionSeries {
    return this.#series.getOrInsertComputed(region, () => ({
      due: new ClientSeries(this.#bucketMs),
      ended: new ClientSeries(this.#bucketMs),
    }));
  }

  /** The region has a row, whether or not anything happens there. */
  addRegion(region: Region): void {
    recorderIn(this.#total, region);
    for (const regions of this.#byPhase.values()) {
      recorderIn(regions, region);
    }
  }

  ofPhase(name: string): readonly RegionRecorder[] {
    return [...mustExist(this.#byPhase.get(name), `phase ${name}`).values()];
  }

  succeeded(sample: OperationSample): void {
    const { region, kind, intendedAtMs, endedAtMs } = sample;
    this.listener?.onOperation(sample, null);
    this.record({ region, kind, intendedAtMs, endedAtMs, code: null, operations: 1 });
  }

  /** `kind` is null for a probe's write, which has no latency metric. */
  failed(sample: Omit<Recording, "code" | "operations">, code: ErrorCode): void {
    this.listener?.onOperation(sample, code);
    this.record({ ...sample, code, operations: 1 });
  }

  record(recording: Recording): void {
    this.addToSeries(recording);
    this.addToMetrics(recording);
  }

  /** For the charts, the episodes and the outages. */
  addToSeries(recording: Recording): void {
    const { region, kind, intendedAtMs, endedAtMs, code, operations } = recording;
    // Outages and episodes are found here, so a script's own mistake must not count as a failure of the cluster.
    const isOwnFailure = code === "function_failed" || code === INVALID_CALL;
    if (code !== null && !isOwnFailure && (kind === "write" || kind === "transaction")) {
      this.failedWrites.push({ region, sentAtMs: intendedAtMs, failedAtMs: endedAtMs, code });
    }
    const addTo = (series: ClientSeries, atMs: number): void => {
      if (kind !== null) {
        series.addLatency(kind, { atMs, durationMs: durationMsOf(recording) });
      }
      if (code === null) {
        series.count("succeeded", atMs, operations);
      } else if (operations === 0) {
        series.count("failedCalls", atMs, 1);
      } else if (!isOwnFailure) {
        series.count("failed", atMs, operations);
      }
    };
    const { due, ended } = this.seriesOf(region);
    addTo(due, intendedAtMs - this.originAtMs);
    addTo(ended, endedAtMs - this.originAtMs);
  }

  /** For the latencies and counts that expectations name. */
  addToMetrics(recording: Recording): void {
    const { region, kind, intendedAtMs, code, operations } = recording;
    const durationMs = durationMsOf(recording);
    const at = { atMs: intendedAtMs - this.originAtMs, durationMs: code === null ? durationMs : Infinity };
    for (const counts of this.intervalCounts) {
      counts?.add(region, kind, at, counts.query.quantity.kind === "failures" ? operations : 1);
    }
    for (const recorder of this.#recordersOf(region, intendedAtMs)) {
      if (kind !== null) {
        recorder.recordLatency(kind, durationMs, code !== null);
      }
      if (operations !== 0) {
        recorder.countOperation(code, operations);
      } else if (code !== null) {
        recorder.callErrors.set(code, (recorder.callErrors.get(code) ?? 0) + 1);
      }
    }
    if (operations !== 0 && this.isRecorded(intendedAtMs)) {
      this.operationTimes.add(region, { atMs: at.atMs, hasFailed: code !== null }, operations);
    }
    if (kind !== null && this.isRecorded(intendedAtMs)) {
      this.operationTimes.addLatency(region, kind, at);
    }
    if (this.otherOperations !== null && kind !== null && operations === 1 && this.isRecorded(intendedAtMs)) {
      recorderIn(this.otherOperations, region).recordLatency(kind, durationMs, code !== null);
    }
  }

  probed(region: Region, probe: ProbeResult): void {
    this.listener?.onProbe(region, probe);
    const at = { atMs: probe.ackedAtMs - this.originAtMs, durationMs: probe.atMs - probe.ackedAtMs };
    this.operationTimes.addLatency(region, "timeToVisible", at);
    for (const recorder of this.#recordersOf(region, probe.ackedAtMs)) {
      recorder.recordProbe(probe.atMs - probe.ackedAtMs, probe.isVisible, this.delayMsAt(probe.datacenter));
    }
  }

  /** A probe's timeout begins after the deliberate delay of the replica that it reads. */
  allowForDelays(statuses: readonly ClusterNodeStatus[]): void {
    this.#delaysMs = new Map(
      statuses.map(({ datacenter, replicationDelayMs = 0 }) => [datacenter, replicationDelayMs]),
    );
  }

  delayMsAt(datacenter = ""): number {
    return this.#delaysMs.get(datacenter) ?? 0;
  }

  /** Of any replica before the load. Unlike the topology's, it includes a lag that the cluster's owner has injected. */
  get longestDelayMs(): number {
    return Math.max(0, ...this.#delaysMs.values());
  }

  /** Whether an operation that is due then, by the run's clock, is measured. */
  isRecorded(atMs: number): boolean {
    return this.phaseAt(atMs)?.recorded === true;
  }

  /** The last phase also has what a script starts after its end. Undefined before the load. */
  phaseAt(atMs: number): RecordedPhase | undefined {
    return this.#phases.findLast(({ fromMs }) => fromMs <= atMs - this.originAtMs);
  }

  /** The recorders of the phase at that time and of the whole run; none during warm-up. */
  #recordersOf(region: Region, atMs: number): readonly RegionRecorder[] {
    const phase = this.phaseAt(atMs);
    if (phase === undefined || !phase.recorded) {
      return [];
    }
    const ofPhase = mustExist(this.#byPhase.get(phase.name), `phase ${phase.name}`);
    return [recorderIn(this.#total, region), recorderIn(ofPhase, region)];
  }
}

function recorderIn(regions: Map<Region, RegionRecorder>, region: Region): RegionRecorder {
  return regions.getOrInsertComputed(region, () => new RegionRecorder(region));
}

/** An operation that is rejected at once must not count as a fast one. */
function durationMsOf({ intendedAtMs, endedAtMs, code }: Recording): number {
  return code === null ? endedAtMs - intendedAtMs : Math.max(OPERATION_TIMEOUT_MS, endedAtMs - intendedAtMs);
}

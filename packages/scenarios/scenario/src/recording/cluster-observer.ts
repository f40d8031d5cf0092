// All that a run reads from the nodes while its clients are active: their logs, journals, statuses, delays and measurements.
import type { Cluster, ClusterNode, ClusterNodeStatus } from "@kvorum/cluster";
import type { NodeMeasurements } from "@kvorum/protocol";
import { JOURNAL_INTERVAL_MS, MONITOR_INTERVAL_MS_MAX } from "../limits.ts";
import { intervalIn, isRecordedAt, type RunPlan } from "../run-plan.ts";
import { ClusterMonitor } from "./cluster-monitor.ts";
import { ClusterSampler } from "./cluster-sampler.ts";
import { JournalReader } from "./journal-reader.ts";
import { LinkTrafficLog } from "./link-traffic.ts";
import { MachineDisk } from "./machine-disk.ts";
import { observedNode } from "./observed-node.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { SchedulingDelays } from "./scheduling-delays.ts";

/** Between two reads of the log during a run: the 64 KiB logs of a chaos run last several times as long. */
const MONITOR_INTERVAL_MS = 250;

interface ClusterObserverOptions {
  readonly cluster: Cluster;
  readonly plan: RunPlan;
  /** The plan by which polling intervals are chosen. */
  readonly polledPlan: RunPlan;
  readonly recorder: Pick<RunRecorder, "findLoadMs">;
}

export class ClusterObserver {
  readonly monitor: ClusterMonitor;
  readonly journals: JournalReader;
  readonly traffic: LinkTrafficLog;
  readonly sampler: ClusterSampler;
  readonly scheduling: SchedulingDelays;
  readonly disk = new MachineDisk();
  readonly measurements: NodeMeasurements[] = [];
  readonly #options: ClusterObserverOptions;
  /** For the periodic reads. */
  readonly #nodes: readonly ClusterNode[];
  readonly #stopped = new AbortController();
  /** None of them rejects. */
  readonly #tasks: Promise<void>[] = [];

  constructor(options: ClusterObserverOptions) {
    const { cluster, plan, polledPlan, recorder } = options;
    const { clock, topology, mode } = cluster;
    const findRecordedMs = (): number | null => {
      const loadMs = recorder.findLoadMs(clock.nowMs());
      return loadMs !== null && isRecordedAt(plan, loadMs) ? loadMs : null;
    };
    const monitorIntervalMs = Math.min(intervalIn(polledPlan, MONITOR_INTERVAL_MS), MONITOR_INTERVAL_MS_MAX);
    this.#options = options;
    this.monitor = new ClusterMonitor(cluster, monitorIntervalMs);
    this.scheduling = new SchedulingDelays(findRecordedMs);
    this.#nodes = cluster.nodes.map((node) =>
      observedNode(node, {
        commitsFromIndex: () => this.monitor.nextIndex,
        onDelays: ({ schedulingDelaysMs, flushDurationsMs }) => {
          this.scheduling.add(node.datacenter, schedulingDelaysMs);
          this.disk.add(findRecordedMs() === null ? [] : flushDurationsMs);
        },
        signal: this.#stopped.signal,
      }),
    );
    const observed = { nodes: this.#nodes, clock, topology, mode };
    this.traffic = new LinkTrafficLog(plan);
    this.journals = new JournalReader(observed, this.traffic);
    const journals = mode === "live" ? this.journals.replicas : [];
    this.sampler = new ClusterSampler({ cluster: observed, plan, journals });
  }

  /** Begins the periodic reads. @param start the most advanced node before the run's first write */
  async start(start: ClusterNodeStatus): Promise<void> {
    const { cluster, polledPlan } = this.#options;
    const { signal } = this.#stopped;
    await this.journals.open({ epoch: start.epoch, index: start.appliedIndex });
    this.#tasks.push(
      this.monitor.run(this.#nodes, start, signal),
      this.journals.run(intervalIn(polledPlan, JOURNAL_INTERVAL_MS), signal),
    );
    // Virtual time is never late.
    if (cluster.mode === "live") {
      this.#tasks.push(this.scheduling.run(cluster.clock, signal));
    }
  }

  /** Separates what preceded the load from its results. */
  async prepareLoad(): Promise<void> {
    await Promise.all([this.#takeMeasurements(), this.journals.readAll()]);
  }

  /** @param ended aborted when the load has ended, which is before `stop` */
  beginLoad(originAtMs: number, ended: AbortSignal): void {
    this.traffic.begin(originAtMs);
    this.#tasks.push(this.sampler.run(originAtMs, ended));
  }

  async collectMeasurements(): Promise<void> {
    this.measurements.push(...(await this.#takeMeasurements()));
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await Promise.all(this.#tasks);
  }

  /** Discards the monitor's copy of the log. */
  close(): void {
    this.monitor.close();
  }

  /** Resets the nodes' measurements. Skips a node that does not respond: its measurements are lost, or collected later. */
  async #takeMeasurements(): Promise<readonly NodeMeasurements[]> {
    const taken = await Promise.allSettled(
      this.#options.cluster.nodes.map((node) => node.takeFigures({ reset: true })),
    );
    return taken.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
  }
}

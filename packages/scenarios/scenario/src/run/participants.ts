// The workload drivers, the probes and the script of a run, with their clients. They are opened and closed together.

import { type ClientId, createPrng, type DatacenterId, KvorumError, type Prng, parseRegion } from "@kvorum/base";
import type { Cluster, ClusterKv, ClusterNodeStatus } from "@kvorum/cluster";
import { longestDelayMsOf } from "@kvorum/wan";
import { OPERATION_TIMEOUT_MS, UNSCALED } from "../limits.ts";
import { AcknowledgedWrites } from "../recording/acknowledged-writes.ts";
import type { ClientHistory } from "../recording/client-history.ts";
import { EventualReads } from "../recording/eventual-reads.ts";
import { Reconnections } from "../recording/reconnections.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import { workloadNamesOf } from "../schema/checked-scenario.ts";
import { preloadShareOf } from "../schema/scale.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { AvailabilityProbe } from "../workload/probes/availability-probe.ts";
import { VisibilityProbe } from "../workload/probes/visibility-probe.ts";
import type { ClientRequest, WorkloadContext, WorkloadDriver } from "../workload/workload-driver.ts";
import { WORKLOAD_KINDS } from "../workload/workload-schema.ts";
import type { Isolation } from "./isolation-port.ts";
import { quiesce } from "./quiesce.ts";
import type { OpenOptions, ScriptPort, ScriptsPort } from "./script-ports.ts";

export interface ParticipantsOptions {
  readonly scenario: Scenario;
  readonly cluster: Cluster;
  readonly recorder: RunRecorder;
  readonly history: ClientHistory;
  readonly isolation: Isolation | undefined;
  readonly seed: number;
  readonly isSampled: boolean;
  /** Null without a play and without function workloads. */
  readonly scripts: ScriptsPort | null;
  readonly failoverTargets: () => readonly DatacenterId[];
  readonly signal: AbortSignal;
}

interface ClientRole extends OpenOptions {
  /** Kvorum chose its keys, so on an existing cluster it uses a temporary database whatever the scenario says. */
  readonly isAlwaysIsolated?: boolean | undefined;
  readonly isOfScript?: boolean;
}

export class Participants {
  readonly writes = new AcknowledgedWrites();
  /** The eventual reads of the run, without the probes' reads. */
  readonly reads: EventualReads;
  readonly reconnections = new Reconnections();
  readonly drivers: readonly WorkloadDriver[];
  /** Null when the scenario has none. */
  readonly visibility: VisibilityProbe | null;
  readonly availability: AvailabilityProbe | null;
  /** Null without a play and without function workloads. */
  readonly script: ScriptPort | null;
  readonly #options: ParticipantsOptions;
  readonly #clients: ClusterKv[] = [];
  readonly #namesById = new Map<ClientId, string>();
  #closed = false;

  constructor(options: ParticipantsOptions) {
    this.#options = options;
    this.reads = new EventualReads(options.cluster.clock);
    const { scenario, recorder, failoverTargets } = options;
    const clientRegions = scenario.workloads.map(({ clientRegion }) => parseRegion(clientRegion));
    for (const region of [...clientRegions, ...options.cluster.topology.regions.map((placement) => placement.region)]) {
      recorder.addRegion(region);
    }
    this.script =
      options.scripts?.createRun({
        ...options,
        hasRealDatabases: options.isolation !== undefined && !scenario.temporaryDatabase,
        writes: this.writes,
        open: (request, more) => this.#open(request, { ...more, isOfScript: true }),
      }) ?? null;
    const names = workloadNamesOf(scenario);
    this.drivers = scenario.workloads.map((workload, i) => {
      const name = names[i] ?? workload.kind;
      const kind = WORKLOAD_KINDS[workload.kind];
      const role = { isAlwaysIsolated: kind.hasOwnDatabase };
      return kind.createDriver(workload, name, this.#contextFor(`workload-${i}`, role));
    });
    const { timeToVisible, availability } = scenario.probes;
    const context = this.#contextFor("probe", { isProbe: true, isAlwaysIsolated: true });
    this.visibility = timeToVisible === undefined ? null : new VisibilityProbe(timeToVisible, context);
    this.availability =
      availability === undefined
        ? null
        : new AvailabilityProbe({ ...availability, failoverTargets }, context, options.cluster);
  }

  /**
   * @throws KvorumError unreachable, deadline_exceeded — a client cannot connect, or the initial data cannot be written
   */
  async prepare(): Promise<void> {
    await Promise.all([
      ...this.drivers.map((driver) => driver.prepare()),
      this.visibility?.prepare(),
      this.availability?.prepare(),
    ]);
  }

  /** Waits until every replica has what a preload or a setup wrote. @throws KvorumError deadline_exceeded */
  async replicateInitialData(statuses: readonly ClusterNodeStatus[]): Promise<void> {
    const { scenario, cluster, isolation, signal } = this.#options;
    const hasData = scenario.setup !== undefined || scenario.workloads.some((it) => it.kind === "kv" && it.preload);
    // No journal has the commits from before the run, so a read that lacks them could not be checked.
    if (hasData || statuses.some(({ replicationDelayMs }) => replicationDelayMs)) {
      const result = await quiesce({
        nodes: cluster.nodes,
        clock: cluster.clock,
        throughIndex: this.writes.lastIndex,
        loadMs: UNSCALED.durationMsMax,
        isShared: isolation !== undefined,
        signal,
      });
      if (!result.ok && hasData && !signal.aborted) {
        throw new KvorumError("deadline_exceeded", `the preloaded data was not replicated: ${result.reason}`);
      }
    }
  }

  /** The name of a client of the run, including where it was opened. */
  clientNameOf(id: ClientId): string | undefined {
    return this.#namesById.get(id);
  }

  async #open(
    request: ClientRequest,
    { isProbe = false, isAlwaysIsolated, isOfScript = false, wrap }: ClientRole,
  ): Promise<ClusterKv> {
    const { cluster, history, scenario } = this.#options;
    const isolation = isAlwaysIsolated || scenario.temporaryDatabase ? this.#options.isolation : undefined;
    const isSeparate = isolation !== undefined && !scenario.temporaryDatabase;
    const client: ClusterKv = await history.record({ ...request, isSeparate }, (historyObserver) => {
      // The history needs the scenario's database names. The eventual reads need the cluster's, which the journals have.
      const redirected = isolation?.redirecting(historyObserver) ?? historyObserver;
      const observer = isProbe
        ? redirected
        : this.reconnections.recording(
            request.region,
            this.reads.recording({ region: request.region, isOfScript }, redirected),
          );
      return cluster.openClient({
        ...request,
        timeoutMs: OPERATION_TIMEOUT_MS,
        observer: wrap?.(observer, () => client.clientId) ?? observer,
      });
    });
    this.#clients.push(client);
    this.#namesById.set(client.clientId, `${request.name} in ${request.region}`);
    if (this.#closed) {
      client[Symbol.dispose]();
    }
    return client;
  }

  /** A client that is still connecting is closed once it has connected. */
  close(): void {
    if (!this.#closed) {
      this.#closed = true;
      this.script?.close();
      for (const client of this.#clients) {
        client[Symbol.dispose]();
      }
    }
  }

  #contextFor(stream: string, role: ClientRole): WorkloadContext {
    const { scenario, cluster, recorder, seed, signal, isSampled } = this.#options;
    const random = createPrng(seed, "scenario").stream(stream);
    return {
      clock: cluster.clock,
      recorder,
      writes: this.writes,
      random: isSampled ? withContinuedStreams(random) : random,
      preloadShare: preloadShareOf(scenario),
      primaryRegion: cluster.topology.primaryRegion,
      longestDelayMs: longestDelayMsOf(cluster.topology),
      signal,
      openClient: (request) => this.#open(request, role),
      functions: this.script?.functions,
    };
  }
}

/** A sampled run plans each block separately, so a stream that is asked for again must not start again. */
function withContinuedStreams(random: Prng): Prng {
  const streams = new Map<string, Prng>();
  return {
    ...random,
    stream: (name) => {
      return streams.getOrInsertComputed(name, () => random.stream(name));
    },
  };
}

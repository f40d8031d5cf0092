// Polls a cluster, performs the user's actions on it, and publishes both as updates. It uses only the Cluster port, so the same
// code runs in the console's server and in the playground's worker.
import { KvorumError } from "@kvorum/base";
import type { Cluster, ClusterStatus, FaultEffect } from "@kvorum/cluster";
import type { TemporaryDatabases } from "@kvorum/scenario/isolation";
import type { Scene } from "../protocol/scene.ts";
import type { ActionEnd, ActionOutcome, Event, Update } from "../protocol/update.ts";
import type { TimedAction, UserAction } from "../protocol/user-action.ts";
import { Branches } from "./branches.ts";
import { ClientOperations, endOf, failedOutcome } from "./client-operations.ts";
import { Clients } from "./clients.ts";
import { eventsBetween } from "./conditions.ts";
import { Latencies } from "./latencies.ts";
import { runLightTraffic } from "./light-traffic.ts";
import { LOST_SHOWN_MAX, SAMPLE_MS } from "./limits.ts";
import { LiveFlows } from "./live-flows.ts";
import { RegionLags } from "./region-lags.ts";
import { ScenarioManager, type ScenarioRunner } from "./scenario-manager.ts";
import { sceneOf } from "./scene-of.ts";
import { StartingNodes } from "./starting-nodes.ts";
import { WatchedKey } from "./watched-key.ts";
import { WriteTracer } from "./write-tracer.ts";

/** Poll interval for a running cluster. Each poll asks every datacenter. */
const POLL_MS_LIVE = 250;
/** Poll interval on virtual time, where a poll sends no messages and time may run ten times slower. */
const POLL_MS_SIM = 50;
const WRITING_ACTIONS: readonly UserAction["kind"][] = ["set", "delete", "enqueue", "traffic"];

export interface ClusterControllerOptions {
  /** Owned by the caller. */
  readonly cluster: Cluster;
  readonly scenarios: ScenarioRunner;
  /** Keep the clients out of a live cluster's data. The caller owns them. */
  readonly databases?: TemporaryDatabases | undefined;
  /** Called in event order. Times are in ms since the controller was created, on the cluster's clock. */
  readonly onUpdates: (updates: readonly Update[]) => void;
}

export class ClusterController {
  /** The running scenario. A CLI command that runs its own scenario reports it here. */
  readonly scenarios: ScenarioManager;
  readonly #cluster: Cluster;
  readonly #onUpdates: ClusterControllerOptions["onUpdates"];
  readonly #originAtMs: number;
  readonly #databases: TemporaryDatabases | undefined;
  readonly #clients: Clients;
  readonly #operations: ClientOperations;
  readonly #traces: WriteTracer;
  readonly #branches: Branches;
  readonly #latencies = new Latencies();
  readonly #startingNodes = new StartingNodes();
  /** Null for a simulated cluster, which reports its messages itself. */
  readonly #liveFlows: LiveFlows | null;
  readonly #lags: RegionLags;
  /** Stops the light traffic. */
  #traffic = new AbortController();
  #watched: WatchedKey | null = null;
  #scene: Scene | null = null;
  #sampledAtMs = Number.NEGATIVE_INFINITY;
  #lastId = 0;
  #isClosed = false;

  constructor({ cluster, scenarios, databases, onUpdates }: ClusterControllerOptions) {
    this.#cluster = cluster;
    this.#onUpdates = onUpdates;
    this.#originAtMs = cluster.clock.nowMs();
    this.#databases = databases;
    this.#clients = new Clients(cluster, this.#databases?.redirecting());
    const shared = { cluster, originAtMs: this.#originAtMs, onEvent: (event: Event) => this.#tell(event) };
    this.#traces = new WriteTracer(shared);
    this.#operations = new ClientOperations({
      ...shared,
      clients: this.#clients,
      traces: this.#traces,
      latencies: this.#latencies,
    });
    this.#branches = new Branches(cluster, shared.onEvent);
    this.#lags = new RegionLags(cluster);
    this.scenarios = new ScenarioManager(scenarios, this.#latencies);
    this.#liveFlows = cluster.mode === "live" ? new LiveFlows(cluster.topology) : null;
  }

  /** Time since the controller was created, in ms. */
  get nowMs(): number {
    return this.#cluster.clock.nowMs() - this.#originAtMs;
  }

  /** Polls the cluster at a fixed interval of its clock until `signal`, then closes what it opened. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, mode } = this.#cluster;
    const everyMs = mode === "live" ? POLL_MS_LIVE : POLL_MS_SIM;
    while (!signal.aborted) {
      const startedAtMs = clock.nowMs();
      await this.#poll();
      // Poll at most half of the time: a container engine is slow to list its containers.
      const tookMs = clock.nowMs() - startedAtMs;
      await clock.sleepUntil(startedAtMs + Math.max(everyMs, tookMs * 2), signal);
    }
    // A final poll publishes the remaining changes, such as a scenario's check results.
    await this.#poll();
    this.scenarios.stop();
    this.#traffic.abort();
    await this.#clients.close();
  }

  /** Ends everything that writes, including actions that arrived while `run` was not active. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#traffic.abort();
    await Promise.all([this.scenarios.close(), this.#clients.close()]);
  }

  /** Starts the action; its outcome is published as an update. @returns the record for a replay */
  act(act: UserAction, pageId?: string): TimedAction {
    const done = { id: this.#lastId + 1, atMs: this.nowMs, act, ...(pageId !== undefined && { pageId }) };
    this.repeat(done);
    return done;
  }

  /** Replays a recorded action. The caller is responsible for the timing. */
  repeat(done: TimedAction): void {
    this.#lastId = Math.max(this.#lastId, done.id);
    this.#tell({ kind: "acted", ...done });
    void this.#execute(done);
  }

  async #execute({ id, atMs, act, pageId }: TimedAction): Promise<void> {
    const result = await this.#perform(id, act).catch(failedOutcome);
    const end = "outcome" in result ? result : endOf(result, { fromMs: atMs, toMs: this.nowMs });
    this.#tell({ kind: "ended", id, ...end });
    if (act.kind === "set" && act.reader !== undefined && end.outcome.kind === "written") {
      // It is not recorded, since a replay of the write starts it again.
      this.act({ kind: "get", key: act.key, ...act.reader }, pageId);
    }
  }

  /** A client's operation measures its own time. */
  async #perform(id: number, act: UserAction): Promise<ActionOutcome | ActionEnd> {
    if (this.#databases !== undefined && WRITING_ACTIONS.includes(act.kind)) {
      await this.#databases.acquire();
    }
    if (this.#isClosed) {
      throw new KvorumError("closed", "the console has stopped");
    }
    const parts = { cluster: this.#cluster, clients: this.#clients };
    switch (act.kind) {
      case "new_sessions":
        await this.#operations.closeClients();
        return { kind: "done" };
      case "watch":
        this.#watched = act.key === null ? null : new WatchedKey({ ...parts, key: act.key });
        return { kind: "done" };
      case "fault":
        return outcomeOf(await this.#cluster.inflict(act.action));
      case "traffic":
        this.#traffic.abort();
        this.#traffic = new AbortController();
        await runLightTraffic({ ...parts, latencies: this.#latencies }, this.#traffic.signal);
        return { kind: "done" };
      case "run":
        this.#traffic.abort();
        return await this.scenarios.perform(act.scenario);
      case "stop_run":
        this.scenarios.stop();
        return { kind: "done" };
      default:
        return await this.#operations.perform(id, act);
    }
  }

  async #poll(): Promise<void> {
    const { topology } = this.#cluster;
    // A scenario ends only after all reads have stopped.
    if (this.scenarios.run?.step !== "rest") {
      await this.#watched?.poll(this.#scene?.primaryRegion ?? topology.primaryRegion, this.nowMs);
    }
    // After the reads, so that the status knows of every epoch that they have seen.
    const [status, { active: links, enabled }, slowDisks] = await Promise.all([
      this.#cluster.status(),
      this.#cluster.links(),
      this.#cluster.slowDisks(),
    ]);
    const atMs = this.nowMs;
    const run = this.scenarios.run;
    const watched = this.#watched?.results ?? null;
    const starting = this.#startingNodes.update(status, atMs);
    const samples = await this.#sample(status, atMs);
    const lagMsOf = (region: string): number | null => this.#lags.lagMsOf(region, atMs);
    const lost = this.#branches.updateLost(status);
    const scene = sceneOf({ atMs, topology, status, starting, links, slowDisks, lost, watched, run, lagMsOf });
    const events = eventsBetween(this.#scene, scene);
    this.#scene = scene;
    const flows = this.#liveFlows?.poll({ atMs, status }, { active: links, enabled }) ?? [];
    this.#onUpdates([
      ...events.map((event) => ({ kind: "event", event }) as const),
      { kind: "scene", scene },
      ...(flows.length > 0 ? [{ kind: "flows", flows } as const] : []),
      ...samples,
    ]);
    this.#traces.poll(status, lost);
    await this.#branches.poll(scene);
  }

  /** Empty unless a sample is due. */
  async #sample(status: ClusterStatus, atMs: number): Promise<readonly Update[]> {
    if (atMs - this.#sampledAtMs < SAMPLE_MS) {
      return [];
    }
    this.#sampledAtMs = atMs;
    const regions = await this.#lags.sample(status, atMs);
    const { hasWrites } = this.#lags;
    return [{ kind: "sample", sample: { atMs, hasWrites, regions, latencies: this.#latencies.take() } }];
  }

  #tell(event: Event): void {
    this.#onUpdates([{ kind: "event", event }]);
  }
}

function outcomeOf(effect: FaultEffect): ActionOutcome {
  if (effect.kind === "done") {
    return effect;
  }
  const { epoch, certificate } = effect;
  const lost =
    certificate === null
      ? null
      : { commits: certificate.commits, versionstamps: certificate.versionstamps.slice(0, LOST_SHOWN_MAX) };
  return { kind: "failed_over", epoch, lost };
}

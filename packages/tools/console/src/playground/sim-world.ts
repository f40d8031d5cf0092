// One deterministic run of a simulated cluster: the same actions at the same times produce the same messages. The caller
// advances time, in ms since the start.
import { mustExist, RunningHash } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import { createSimCluster, type TrafficObserver, VirtualTime } from "@kvorum/sim-cluster";
import type { Topology } from "@kvorum/wan";
import { ClusterController } from "../controller/cluster-controller.ts";
import type { ScenarioRunner } from "../controller/scenario-manager.ts";
import type { ClusterSettings, Flow, Update } from "../protocol/update.ts";
import type { TimedAction, UserAction } from "../protocol/user-action.ts";
import { FlowGroups } from "./flow-groups.ts";
import { FRAME_MS } from "./limits.ts";
import { momentAfter, momentAt } from "./moments.ts";

export interface SimWorldOptions {
  readonly topology: Topology;
  readonly seed: number;
  readonly settings: ClusterSettings | undefined;
  readonly onUpdates: (updates: readonly Update[]) => void;
}

interface SimWorldParts {
  readonly time: VirtualTime;
  readonly cluster: Cluster;
  readonly traffic: Traffic;
  readonly onUpdates: SimWorldOptions["onUpdates"];
}

export class SimWorld {
  readonly #time: VirtualTime;
  readonly #cluster: Cluster;
  readonly #traffic: Traffic;
  readonly #controller: ClusterController;
  readonly #over = new AbortController();
  readonly #beganAtMs: number;
  #runner: ScenarioRunner | undefined;

  /** Resolves when the cluster serves everywhere. */
  static async begin({ topology, seed, settings, onUpdates }: SimWorldOptions): Promise<SimWorld> {
    const time = new VirtualTime();
    const traffic = new Traffic();
    const cluster = await createSimCluster({ regionLeaseMs: null, ...settings, topology, seed, time, traffic });
    await time.conduct(momentAfter(time.clock.now()));
    return new SimWorld({ time, cluster, traffic, onUpdates });
  }

  private constructor({ time, cluster, traffic, onUpdates }: SimWorldParts) {
    this.#time = time;
    this.#cluster = cluster;
    this.#traffic = traffic;
    this.#beganAtMs = time.clock.now();
    const runner = (): ScenarioRunner => mustExist(this.#runner, "the imported runner");
    const scenarios: ScenarioRunner = { load: (text) => runner().load(text), run: (options) => runner().run(options) };
    this.#controller = new ClusterController({ cluster, scenarios, onUpdates });
    void this.#controller.run(this.#over.signal);
  }

  get atMs(): number {
    return this.#time.clock.now() - this.#beganAtMs;
  }

  /** A hash of all delivered messages. */
  get traceHash(): string {
    return this.#traffic.hash.toString();
  }

  /** The messages sent since the last call. */
  takeFlows(): readonly Flow[] {
    return this.#traffic.flows.take().map((flow) => ({
      ...flow,
      sentAtMs: flow.sentAtMs - this.#beganAtMs,
      arrivesAtMs: flow.arrivesAtMs === null ? null : flow.arrivesAtMs - this.#beganAtMs,
    }));
  }

  /** Groups flows so that their visible number is independent of the speed. @param speed cluster time per real time */
  joinFlows(speed: number): void {
    this.#traffic.flows.spanMs = FRAME_MS * speed;
  }

  /** Advances time to `atMs`, unless halted earlier. */
  async passTo(atMs: number): Promise<void> {
    await this.#time.conduct(this.#beganAtMs + momentAt(atMs));
  }

  /** Stops the current advance of time. */
  halt(): void {
    this.#time.halt(momentAfter(this.#time.clock.now()));
  }

  /** Advances time until a message arrives, at most to `untilMs`. @returns whether one arrived */
  async step(untilMs: number): Promise<boolean> {
    let hasArrived = false;
    this.#traffic.onArrival = () => {
      hasArrived = true;
      this.halt();
    };
    await this.passTo(untilMs);
    this.#traffic.onArrival = null;
    return hasArrived;
  }

  /** Performs the action at the current time. @returns the record for a replay */
  async act(act: UserAction): Promise<TimedAction> {
    await this.#importFor(act);
    const done = this.#controller.act(act);
    await this.#settle();
    return done;
  }

  /** Replays an action that was recorded at the current time. */
  async repeat(done: TimedAction): Promise<void> {
    await this.#importFor(done.act);
    this.#controller.repeat(done);
    await this.#settle();
  }

  async close(): Promise<void> {
    this.#over.abort();
    await this.#cluster.close();
  }

  /** Before the action, since virtual time does not wait for a download. */
  async #importFor({ kind }: UserAction): Promise<void> {
    if (kind === "run") {
      this.#runner ??= (await import("../controller/own-cluster-runner.ts")).ownClusterRunner(this.#cluster);
    }
  }

  /**
   * Runs an action as far as it can without advancing time, so that the next one sees the same state in every replay.
   */
  async #settle(): Promise<void> {
    await this.#time.conduct(this.#time.clock.now());
  }
}

class Traffic implements TrafficObserver {
  readonly hash = new RunningHash();
  readonly flows = new FlowGroups();
  onArrival: (() => void) | null = null;

  sent(...message: Parameters<TrafficObserver["sent"]>): void {
    this.flows.add(...message);
  }

  arrived({ kind, from, to }: Parameters<TrafficObserver["arrived"]>[0], sizeBytes: number, atMs: number): void {
    this.hash.addNumber(atMs);
    this.hash.addText(from);
    this.hash.addText(to);
    this.hash.addText(kind);
    this.hash.addNumber(sizeBytes);
    this.onArrival?.();
  }
}

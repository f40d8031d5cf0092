// One deterministic run of an emulated cluster: the same actions at the same times produce the same messages. The caller
// advances time, in ms since the start.
import { RunningHash } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import { createSimCluster, type TrafficObserver, VirtualTime } from "@kvorum/cluster/emulated";
import type { Topology } from "@kvorum/wan";
import { ClusterController } from "../controller/cluster-controller.ts";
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
    this.#controller = new ClusterController({ cluster, onUpdates });
    void this.#controller.run(this.#over.signal);
  }

  get atMs(): number {
    return this.#time.clock.now() - this.#beganAtMs;
  }

  /** Of every message that has arrived. */
  get traceHash(): string {
    return this.#traffic.hash.toString();
  }

  /** Messages that have left since the last time. */
  takeFlows(): readonly Flow[] {
    return this.#traffic.flows.take().map((flow) => ({
      ...flow,
      sentAtMs: flow.sentAtMs - this.#beganAtMs,
      arrivesAtMs: flow.arrivesAtMs === null ? null : flow.arrivesAtMs - this.#beganAtMs,
    }));
  }

  /** So that as many are seen however fast time passes. @param speed cluster time over time of day */
  joinFlows(speed: number): void {
    this.#traffic.flows.spanMs = FRAME_MS * speed;
  }

  /** Lets time pass to a moment; it may be halted before. */
  async passTo(atMs: number): Promise<void> {
    await this.#time.conduct(this.#beganAtMs + momentAt(atMs));
  }

  /** Time that passes goes no further. */
  halt(): void {
    this.#time.halt(momentAfter(this.#time.clock.now()));
  }

  /** Lets time pass until a message arrives, but not beyond a moment. @returns whether one did */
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

  /** Does it at this moment. @returns what is noted, to do the same again */
  async act(act: UserAction): Promise<TimedAction> {
    const done = this.#controller.act(act);
    await this.#settle();
    return done;
  }

  /** Does at this moment what was done at it before. */
  async repeat(done: TimedAction): Promise<void> {
    this.#controller.repeat(done);
    await this.#settle();
  }

  async close(): Promise<void> {
    this.#over.abort();
    await this.#cluster.close();
  }

  /** An act has begun as far as it can without time: the next one at this moment finds it so, today as on any other day. */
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

// Finds out how long a simulated cluster would only exchange heartbeats.
//
// A healthy cluster is idle as soon as every replica has applied everything and no watch or listener has a result coming.
// Under a fault that may never be so, and the cluster is idle once nothing has changed for a long time. Packet loss and
// bandwidth limits have effects that build up or come at random, so a cluster with those is never idle.
import type { WallMs } from "@kvorum/base";
import { firstDueAtMs, isLongPoll, type Operation, queueReadyAtMs } from "@kvorum/kv";
import {
  findLeader,
  IDLE_AFTER_BOUNDED_READ_MS,
  isApplyPaused,
  type ReplicaStatus,
  UNREAD_AFTER_MS,
} from "@kvorum/replica";
import { SESSION_IDLE_MS } from "@kvorum/sdk/remote";
import type { SimCluster, VirtualTime } from "@kvorum/sim-cluster";
import { JUMP } from "./limits.ts";

export interface IdleStretch {
  /** Until the next expiry or message; infinite without one. */
  readonly lengthMs: number;
  /** How much of its beginning must be simulated, until clients have closed their sessions and replicas slowed their heartbeats. */
  readonly settlesInMs: number;
}

export class IdleDetector {
  /** The number of operations and faults so far. */
  actions = 0;
  readonly #cluster: SimCluster;
  readonly #time: VirtualTime;
  /** The databases that have had a listener. In any other, nothing happens when a message is due. */
  readonly #listened = new Set<string>();
  /** When clients close their sessions, and the replicas end the faster heartbeats and appends that a read starts. */
  #settledAtMs = 0;
  /** The last fault, repair or change of roles. */
  #disturbedAtMs: number;
  /** The last change of a log, or action of the test. */
  #changedAtMs: number;
  /** When a change of a log was last seen. */
  #writtenAtMs = 0;
  #roles: string;
  #positions = "";

  constructor(cluster: SimCluster, time: VirtualTime) {
    this.#cluster = cluster;
    this.#time = time;
    this.#disturbedAtMs = time.clock.now();
    this.#changedAtMs = time.clock.now();
    this.#roles = rolesOf(cluster.statuses);
  }

  faultChanged(): void {
    this.actions += 1;
    this.#disturbedAtMs = this.#time.clock.now();
  }

  testContinued(): void {
    this.#changedAtMs = this.#time.clock.now();
  }

  /** @returns a function to call when the operation has ended */
  operationStarted(operation: Operation): () => void {
    this.actions += 1;
    if (operation.kind === "queue") {
      this.#listened.add(operation.database ?? "");
    }
    return () => {
      const nowMs = this.#time.clock.now();
      this.#settledAtMs = Math.max(this.#settledAtMs, nowMs + SESSION_IDLE_MS);
      this.#changedAtMs = isLongPoll(operation) ? this.#changedAtMs : nowMs;
      if (operation.kind === "read" && operation.consistency.level !== "strong") {
        const activeMs = operation.consistency.level === "bounded" ? IDLE_AFTER_BOUNDED_READ_MS : UNREAD_AFTER_MS;
        this.#settledAtMs = Math.max(this.#settledAtMs, nowMs + activeMs);
      }
    };
  }

  /** Null unless the cluster is idle. Precondition: no call is in flight. */
  findStretch(untilTimerMs: number): IdleStretch | null {
    const { statuses } = this.#cluster;
    const nowMs = this.#time.clock.now();
    const roles = rolesOf(statuses);
    const positions = JSON.stringify(statuses.map((it) => [it.lastIndex, it.appliedIndex, it.catchUp]));
    this.#disturbedAtMs = roles === this.#roles ? this.#disturbedAtMs : nowMs;
    this.#writtenAtMs = positions === this.#positions ? this.#writtenAtMs : nowMs;
    this.#changedAtMs = Math.max(this.#changedAtMs, this.#writtenAtMs);
    this.#roles = roles;
    this.#positions = positions;
    if (
      nowMs < this.#disturbedAtMs + JUMP.steadyAfterMs ||
      this.#hasUnsteadyLinks ||
      this.#isDelayRunning(statuses, nowMs)
    ) {
      return null;
    }
    const isHealthy = this.#isHealthyAndCaughtUp(statuses);
    const wallNow = this.#time.clock.wallNow();
    if (isHealthy ? this.#time.hasBackgroundResultBy(wallNow) : nowMs < this.#changedAtMs + JUMP.steadyAfterMs) {
      return null;
    }
    const lengthMs = this.#findNextDueAtMs(statuses, wallNow) - wallNow;
    // Only a timer can see how the replicas have settled after a write. An expiry or a message is another write.
    const afterWriteMs = untilTimerMs <= lengthMs ? JUMP.afterWriteMs : 0;
    return { lengthMs, settlesInMs: Math.max(this.#settledAtMs, this.#writtenAtMs + afterWriteMs) - nowMs };
  }

  /** A delayed replica measures its delay on the monotonic clock, which a jump does not move. That includes entries that it has yet to receive. */
  #isDelayRunning(statuses: readonly ReplicaStatus[], nowMs: number): boolean {
    const lastIndex = Math.max(...statuses.map((it) => it.lastIndex));
    return statuses.some(
      (it) =>
        (it.heldEntries > 0 && !isApplyPaused(it)) ||
        (it.appliedIndex < lastIndex && nowMs < this.#writtenAtMs + it.replicationDelayMs),
    );
  }

  get #hasUnsteadyLinks(): boolean {
    const { network, datacenters } = this.#cluster;
    return (
      network.active.some((it) => it.bandwidthBytesPerSecond !== undefined || (it.lossPercent ?? 0) > 0) ||
      datacenters.some(({ id: from }) =>
        datacenters.some(({ id: to }) => from !== to && network.link({ from, to }).conditions.lossPercent > 0),
      )
    );
  }

  #isHealthyAndCaughtUp(statuses: readonly ReplicaStatus[]): boolean {
    const { network, datacenters } = this.#cluster;
    const leader = findLeader(statuses);
    return (
      network.active.length === 0 &&
      datacenters.every(({ replica, flushDelayMs }) => replica !== null && flushDelayMs === 0) &&
      statuses.every(
        ({ appliedIndex, adversaryBoundMs, freshnessAgeMs }) =>
          appliedIndex === leader?.lastIndex &&
          adversaryBoundMs === null &&
          (freshnessAgeMs ?? Number.POSITIVE_INFINITY) <= JUMP.healthyAgeMsMax,
      )
    );
  }

  /** Only a leader acts on what is due. What has been overdue for long waits for a repair or a listener, and so for the test. */
  #findNextDueAtMs(statuses: readonly ReplicaStatus[], wallNow: WallMs): number {
    const dueAtMs = statuses
      .filter(({ role }) => role === "leader")
      .flatMap(({ datacenter }) => this.#cluster.datacenter(datacenter).process?.stores.state ?? [])
      .flatMap((state) =>
        state.read((reader) => [firstDueAtMs(reader), ...[...this.#listened].map((it) => queueReadyAtMs(reader, it))]),
      );
    return Math.min(...dueAtMs.flatMap((atMs) => (atMs !== null && atMs > wallNow - JUMP.steadyAfterMs ? atMs : [])));
  }
}

function rolesOf(statuses: readonly ReplicaStatus[]): string {
  return JSON.stringify(statuses.map((it) => [it.datacenter, it.role, it.epoch, it.term, it.leader, it.lease?.held]));
}

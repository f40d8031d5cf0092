// Routes operations by the rule of routing-table.ts, and updates the health records that the rule reads.
//
// Every outcome updates the record of its datacenter. A failed or late one also starts a check of all datacenters at once, so that the
// retry goes to one that works, and not to each in turn. The leader is learned from responses. known-cluster.ts holds what the client
// knows, and health-checker.ts makes the calls that keep it current.
import { type ClientId, type DatacenterId, KvorumError } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { ClusterView, Pong } from "@kvorum/protocol";
import { DETOUR_PROBE_MS, RECHECK_MS, RECHECK_SOON_MS } from "../limits.ts";
import type { ClientClock } from "./client-clock.ts";
import { ClientLifecycle } from "./client-lifecycle.ts";
import type { Reach } from "./datacenter-health.ts";
import { type Discovery, type DiscoveryOptions, discoverCluster } from "./discovery.ts";
import { diagnose } from "./failure.ts";
import { HealthChecker } from "./health-checker.ts";
import type { HistoryPin } from "./history-pin.ts";
import { KnownCluster } from "./known-cluster.ts";
import { LeaderProber } from "./leader-prober.ts";
import { describePassedOver, describeReasons, reasonOfUnreachable } from "./passed-over.ts";
import type { PendingOperation } from "./pending-operation.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";
import { routeOf } from "./routing-table.ts";

export interface RouterOptions extends DiscoveryOptions {
  readonly clientId: ClientId;
}

export class DatacenterRouter {
  readonly lifecycle: ClientLifecycle;
  readonly #clock: ClientClock;
  readonly #cluster: KnownCluster;
  readonly #prober: LeaderProber;
  readonly #checker: HealthChecker;

  /** @throws KvorumError unreachable — no datacenter is found able to serve within the timeout; and as discoverCluster */
  static async open(options: RouterOptions): Promise<DatacenterRouter> {
    const deadlineAtMs = options.clock.nowMs() + (options.leftMs ?? options.timeoutMs);
    const discovery = await discoverCluster(options);
    const router = new DatacenterRouter(
      { ...options, clientRegion: discovery.clientRegion },
      discovery.view,
      discovery,
    );
    await router.#checker.measureFirst(deadlineAtMs);
    if (router.nearest === null) {
      const reasons = describeReasons(router.#cluster.datacenters, reasonOfUnreachable);
      router.lifecycle.close();
      throw new KvorumError("unreachable", `no datacenter was ready within ${options.timeoutMs} ms: ${reasons}`);
    }
    return router;
  }

  /** Skips discovery and the first measurement, whose results the caller already has. */
  static fromView(
    options: RouterOptions,
    view: ClusterView,
    reachOf: (datacenter: DatacenterId) => Reach,
  ): DatacenterRouter {
    const router = new DatacenterRouter(options, view, null);
    for (const remote of router.#cluster.datacenters) {
      const reach = reachOf(remote.datacenter);
      if (reach.status === "down") {
        remote.health.recordDown(reach.error);
      } else if (reach.status !== "unmeasured") {
        remote.health.recordMeasured(reach.rttMs);
      }
    }
    router.#cluster.rank();
    router.#checker.scheduleRecheck();
    return router;
  }

  private constructor(options: RouterOptions, view: ClusterView, discovery: Discovery | null) {
    const { clientId, clock } = options;
    const lifecycle = new ClientLifecycle(clock);
    const cluster = new KnownCluster({ ...options, onPong: (from, pong) => this.#onPong(from, pong) }, view, discovery);
    const prober = new LeaderProber({
      clock,
      isLeader: (remote) => remote === cluster.table.leader,
      onLeader: (leader) => cluster.confirmLeader(leader),
    });
    this.lifecycle = lifecycle;
    this.#clock = clock;
    this.#cluster = cluster;
    this.#prober = prober;
    this.#checker = new HealthChecker({ clientId, clock, lifecycle, cluster, prober });
  }

  get pin(): HistoryPin {
    return this.#cluster.pin;
  }

  /** The nearest reachable datacenter, or null. */
  get nearest(): RemoteDatacenter | null {
    return this.#cluster.nearest;
  }

  get isAnyLive(): boolean {
    return this.#cluster.datacenters.some(({ health }) => health.reach.status === "live");
  }

  /** The datacenter for an operation, which may still be reconnecting; undefined if none is reachable. */
  pick(operation: Operation): RemoteDatacenter | undefined {
    const route = routeOf(operation);
    if (route === "leader") {
      this.#checker.recordLeaderUse();
    }
    this.#prober.isEnabled ||= route !== "local";
    return this.#cluster.table.choose(operation, this.#clock);
  }

  /** Resolves when `pick` may have another result; never, if the router is closed first. */
  whenChanged(): Promise<void> {
    return this.#cluster.whenChanged();
  }

  /** Why an operation that waits at `target` should be retried now; undefined if it should keep waiting. */
  findReasonToRetry(target: RemoteDatacenter, pending: PendingOperation): KvorumError | undefined {
    const { reach, leaderPath } = target.health;
    // A forwarded long poll does not notice that its path has failed, so the path is probed. After a failure the others are probed
    // too, since the poll moves only to one that works.
    if (pending.poll && pending.mayBeForwarded && target !== this.#cluster.table.leader) {
      for (const remote of leaderPath === "failed" ? this.#cluster.table.ranked : [target]) {
        this.#prober.probe(remote, DETOUR_PROBE_MS);
      }
    }
    if (!this.#cluster.table.shouldRetry(target, pending, this.#clock)) {
      return undefined;
    }
    return reach.status === "down" ? reach.error : new KvorumError("no_leader", "it does not reach the leader");
  }

  reportSuccess({ health }: RemoteDatacenter, operation: Operation, outcome: Outcome): void {
    this.pin.confirm();
    health.recordSuccess();
    if (outcome.kind !== "read") {
      health.recordLeaderReached();
    } else if (outcome.provenance.strong) {
      health.recordLeaderReached();
      this.#cluster.confirmLeader(outcome.provenance.datacenter);
    } else if (operation.kind === "watch" || routeOf(operation) === "recent") {
      health.recordLocalRead(outcome, this.#clock.nowMs());
    }
  }

  /** Records a node's transient error, with the leader that it names. */
  reportFailure(
    target: RemoteDatacenter,
    operation: Operation,
    {
      error,
      leader,
      waitedMs,
    }: { readonly error: KvorumError; readonly leader: DatacenterId | null; readonly waitedMs: number },
  ): void {
    const route = routeOf(operation);
    const failed = diagnose(error.code, route, waitedMs);
    this.#cluster.takeLeaderHint(target, leader);
    if (failed === "node") {
      this.reportDown(target, error);
    } else if (failed === "leader_path") {
      target.health.recordLeaderPathFailed();
      if (route === "recent") {
        target.health.recordBehind(operation, this.#clock);
      }
      this.#cluster.needsDiscovery = true;
      this.#checker.checkAll();
    } else if (failed === "inconclusive") {
      this.#checker.checkAll();
    }
  }

  /** Records that a response is late. That is expected of a long poll at a datacenter that need not forward it. */
  reportLate(target: RemoteDatacenter, { operation, poll, mayBeForwarded }: PendingOperation): void {
    if (poll && (target === this.#cluster.table.leader || !mayBeForwarded)) {
      return;
    }
    if (routeOf(operation) === "recent") {
      target.health.recordBehind(operation, this.#clock);
    }
    if (routeOf(operation) !== "leader") {
      // The datacenter may no longer be the nearest.
      void this.#checker.measure(target);
    }
    this.#checker.checkAll();
  }

  /** Marks a datacenter down until it responds to pings again. */
  reportDown(datacenter: RemoteDatacenter, error: KvorumError): void {
    datacenter.health.recordDown(error);
    datacenter.finding = { kind: "unknown" };
    this.#cluster.needsDiscovery = true;
    this.#cluster.rank();
    this.#checker.checkAll();
    // A diverged node answers pings, so an early recheck would only send operations back to it.
    this.#checker.scheduleRecheck(error.code === "replica_diverged" ? RECHECK_MS : RECHECK_SOON_MS);
  }

  /** For a timeout's error: why each datacenter was passed over; empty if none was. */
  describePassedOver({ operation, session }: PendingOperation): string {
    const { datacenters, table } = this.#cluster;
    const target = session?.target;
    return describePassedOver(datacenters, { operation, target, table, clock: this.#clock });
  }

  /** If a node disagrees about the leader, either it is cut off or the client is out of date. */
  #onPong(from: RemoteDatacenter, { leader, ready }: Pong): void {
    this.#cluster.takeLeaderHint(from, leader);
    if (
      from.health.leaderPath !== "failed" &&
      (ready ? leader !== this.#cluster.leader : from === this.#cluster.table.leader)
    ) {
      this.#checker.checkAll();
    }
  }
}

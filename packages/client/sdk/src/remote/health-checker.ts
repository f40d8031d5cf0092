// Decides when a client pings its datacenters, probes their paths to the leader, and discovers the cluster again.
//
// A check of all datacenters runs on request. A recheck runs about once a second: it measures a datacenter that has failed until that
// recovers, and the others once per period. Discovery runs again after a failure and periodically, because datacenters can be added.
import { type ClientId, KvorumError } from "@kvorum/base";
import {
  CHECK_ALL_INTERVAL_MS,
  LATE_MS,
  PING_TIMEOUT_MS,
  RECHECK_MS,
  RECHECK_SOON_MS,
  REMEASURE_MS,
} from "../limits.ts";
import { type CancelTimer, type ClientClock, within } from "./client-clock.ts";
import type { ClientLifecycle, ClientState } from "./client-lifecycle.ts";
import { JitteredSchedule } from "./jittered-schedule.ts";
import type { KnownCluster } from "./known-cluster.ts";
import type { LeaderProber } from "./leader-prober.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";
import { checkReplacement } from "./replaced-history.ts";

/** Round trips until a new connection has its first response: TCP, TLS and a ping. */
const CONNECT_ROUND_TRIPS = 3;
/** Pings per latency measurement. The minimum counts, because the first includes connection setup. */
const MEASURE_PINGS = 3;
/** How long an opening client waits for other datacenters after the first is measured. */
const MEASURE_GRACE_MS_MIN = 50;

interface HealthCheckerOptions {
  readonly clientId: ClientId;
  readonly clock: ClientClock;
  readonly lifecycle: ClientLifecycle;
  readonly cluster: KnownCluster;
  readonly prober: LeaderProber;
}

export class HealthChecker {
  readonly #clock: ClientClock;
  readonly #lifecycle: ClientLifecycle;
  readonly #cluster: KnownCluster;
  readonly #prober: LeaderProber;
  /** When each datacenter is measured again, and when the cluster is discovered again. */
  readonly #schedule: JitteredSchedule<RemoteDatacenter | "discovery">;
  /**
   * When an operation last needed the leader: since the last recheck (`current`), in the interval before it (`recent`), or earlier
   * (`paused`). In the last case the leader may have changed unnoticed.
   */
  #leaderUse: "current" | "recent" | "paused" = "recent";
  /** Set if a check of all datacenters was requested too soon after the last one. */
  #isCheckDue = false;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #isDiscovering = false;
  #nextRecheck: { readonly atMs: number; readonly cancel: CancelTimer } | null = null;

  constructor({ clientId, clock, lifecycle, cluster, prober }: HealthCheckerOptions) {
    this.#clock = clock;
    this.#lifecycle = lifecycle;
    this.#cluster = cluster;
    this.#prober = prober;
    this.#schedule = new JitteredSchedule(clientId, clock);
    lifecycle.onChange((state, previous) => this.#onStateChange(state, previous));
  }

  /**
   * Measures all concurrently, and waits twice as long as the first takes: anything slower is not the nearest. The rest
   * continues in the background. At the deadline, any datacenter that has responded is accepted. A colocated client waits for a seed,
   * which is its nearest however slowly it responds.
   */
  async measureFirst(deadlineAtMs: number): Promise<void> {
    const clock = this.#clock;
    const { datacenters, place } = this.#cluster;
    const startedAtMs = clock.nowMs();
    const measured = datacenters.map((datacenter) => this.measure(datacenter));
    const all = Promise.all(measured);
    this.scheduleRecheck();
    await within(clock, deadlineAtMs - startedAtMs, this.#cluster.whenChanged());
    const nowMs = clock.nowMs();
    const graceMs = Math.max(MEASURE_GRACE_MS_MIN, nowMs - startedAtMs);
    await within(clock, Math.min(graceMs, deadlineAtMs - nowMs), all);
    if (place.isColocated && !datacenters.some(({ named, health }) => named && health.reach.status === "live")) {
      const seeds = measured.filter((_, i) => datacenters[i]?.named);
      await within(clock, deadlineAtMs - clock.nowMs(), Promise.race(seeds));
    }
    this.#cluster.rank();
  }

  async measure(datacenter: RemoteDatacenter, pings = MEASURE_PINGS): Promise<void> {
    const cluster = this.#cluster;
    const before = datacenter.finding;
    await datacenter.measure(pings, () => cluster.rank());
    if (!this.#isConnected) {
      datacenter.connection.disconnect();
      return;
    }
    cluster.rank();
    if (datacenter.finding.kind === "other" && before.kind !== "other") {
      for (const live of cluster.table.ranked) {
        void this.measure(live);
      }
    }
    const replacement = checkReplacement(cluster.datacenters, cluster.pin);
    if (replacement.kind === "replaced") {
      this.#lifecycle.historyReplaced(replacement.error);
    } else if (replacement.kind === "not_replaced") {
      this.#lifecycle.historyFound();
    }
  }

  /** Pings and probes every reachable datacenter: now, or at a recheck if the last such check was too recent. */
  checkAll(): void {
    const nowMs = this.#clock.nowMs();
    this.#isCheckDue = nowMs < this.#checkedAtMs + CHECK_ALL_INTERVAL_MS;
    if (this.#isCheckDue || !this.#isConnected) {
      return;
    }
    this.#checkedAtMs = nowMs;
    for (const datacenter of this.#cluster.table.ranked) {
      void this.measure(datacenter, 1);
      this.#prober.probe(datacenter);
    }
  }

  /** Records that an operation needs the leader. The leader is looked up at the next recheck and, after a pause, at once. */
  recordLeaderUse(): void {
    if (this.#leaderUse === "paused") {
      this.#askForLeader();
    }
    this.#leaderUse = "current";
  }

  /** Never postpones a recheck, or a series of failures would prevent it. Does not keep the process alive. */
  scheduleRecheck(
    delayMs = this.#cluster.nearest === null ? RECHECK_SOON_MS : this.#schedule.jittered(RECHECK_MS),
  ): void {
    const atMs = this.#clock.nowMs() + delayMs;
    if (this.#isConnected && (this.#nextRecheck === null || atMs < this.#nextRecheck.atMs)) {
      this.#nextRecheck?.cancel();
      this.#nextRecheck = { atMs, cancel: this.#clock.callAfter(delayMs, () => this.#recheck(), { unref: true }) };
    }
  }

  /** Whether the client may ping the nodes. */
  get #isConnected(): boolean {
    const { status } = this.#lifecycle.state;
    return status !== "idle" && status !== "closed";
  }

  #onStateChange({ status }: ClientState, previous: ClientState): void {
    if (!this.#isConnected) {
      this.#nextRecheck?.cancel();
      this.#nextRecheck = null;
      this.#prober.cancelAll();
      for (const { connection } of this.#cluster.datacenters) {
        if (status === "closed") {
          connection.close();
        } else {
          connection.disconnect();
        }
      }
    } else if (previous.status === "idle") {
      for (const datacenter of this.#cluster.datacenters) {
        void this.#reconnect(datacenter);
      }
      this.#prober.probeWhereDue(this.#cluster.table);
      this.scheduleRecheck();
    }
  }

  async #reconnect(datacenter: RemoteDatacenter): Promise<void> {
    const { health } = datacenter;
    datacenter.finding = { kind: "unknown" };
    health.recordReconnecting(this.#clock.nowMs());
    const measured = this.measure(datacenter);
    datacenter.connection.onceConnected?.(() => {
      if (health.reach.status === "reconnecting") {
        health.recordConnected();
        this.#cluster.rank();
      }
    });
    // The client uses the leader however slow its link is, so the leader's ping gets its whole timeout.
    if (datacenter !== this.#cluster.table.leader) {
      await within(this.#clock, LATE_MS + CONNECT_ROUND_TRIPS * health.rttMs, measured);
      if (health.reach.status === "reconnecting") {
        health.recordDown(new KvorumError("unreachable", "no response on a new connection"));
        this.#cluster.rank();
      }
    }
  }

  #recheck(): void {
    const cluster = this.#cluster;
    this.#nextRecheck = null;
    // A ping keeps the process alive, and its connection attempt cannot be unreferenced. If pings to silent nodes overlapped, a program
    // that has finished would never exit.
    const isBusy = this.#prober.isBusy || cluster.datacenters.some(({ isMeasuring }) => isMeasuring);
    if (this.#lifecycle.state.status !== "active" && isBusy) {
      this.scheduleRecheck();
      return;
    }
    for (const datacenter of cluster.datacenters) {
      // A datacenter was measured when it was added, so its first period is skipped.
      const isDue = this.#schedule.takeIfDue(datacenter, REMEASURE_MS);
      if (isDue || datacenter.health.reach.status === "down" || cluster.table.doubtful.includes(datacenter)) {
        void this.measure(datacenter);
      }
    }
    if (this.#isCheckDue) {
      this.checkAll();
    }
    this.#prober.probeWhereDue(cluster.table);
    if (this.#leaderUse === "current") {
      this.#askForLeader();
    }
    this.#leaderUse = this.#leaderUse === "current" ? "recent" : "paused";
    if (this.#schedule.takeIfDue("discovery", 0) || cluster.needsDiscovery) {
      void this.#discover();
    }
    this.scheduleRecheck();
  }

  /** The response to a write does not show that it was forwarded, but a pong names the leader. The session detects a failure. */
  #askForLeader(): void {
    void this.#cluster.table
      .chooseForLeader()
      ?.ping(PING_TIMEOUT_MS)
      .catch(() => null);
  }

  async #discover(): Promise<void> {
    const cluster = this.#cluster;
    const asked = cluster.table.chooseForLeader();
    if (this.#isDiscovering || asked === undefined) {
      return;
    }
    this.#isDiscovering = true;
    cluster.needsDiscovery = false;
    const view = await asked.connection.discover(PING_TIMEOUT_MS).catch(() => null);
    this.#isDiscovering = false;
    if (this.#isConnected && view !== null && !cluster.pin.isOther(view.history)) {
      cluster.mergeView(asked, view, (added) => void this.measure(added));
    }
  }
}

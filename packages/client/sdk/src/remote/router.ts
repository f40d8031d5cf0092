// Routes operations to the nearest reachable datacenter. It measures all of them, fails over to the next nearest, and
// fails back when a nearer one recovers.
//
// Requests that need the leader go directly to it, if known, to avoid forwarding. If it is unreachable, the nearest
// datacenter of the primary region is next, then the others by distance: a path through another region is never shorter
// (Hong Kong to Virginia 202 ms, via Singapore 257). The leader is learned from responses and is only a hint, since
// other nodes forward. Discovery runs again after a failure and periodically, because a region failover moves the
// leader and datacenters can be added.
import {
  type ClientId,
  crc32Of,
  createPrng,
  type DatacenterId,
  KvorumError,
  type Prng,
  type Region,
  sharedUtf8,
} from "@kvorum/base";
import type { ClusterView, DatacenterAddress } from "@kvorum/protocol";
import {
  INTERVAL_JITTER_SHARE,
  LEADERLESS_MS,
  MEASURE_GRACE_MS_MIN,
  MEASURE_PINGS,
  PING_TIMEOUT_MS,
  RECHECK_MS,
  RECHECK_SOON_MS,
  REMEASURE_MS,
} from "../limits.ts";
import { type CancelTimer, within } from "./client-clock.ts";
import { ClientLifecycle, type ClientState } from "./client-lifecycle.ts";
import { type Discovery, type DiscoveryOptions, discoverCluster } from "./discovery.ts";
import { HistoryPin } from "./history-pin.ts";
import { rankDatacenters } from "./ranking.ts";
import { type Reach, RemoteDatacenter } from "./remote-datacenter.ts";
import { findReplacement } from "./replaced-history.ts";

export interface RouterOptions extends DiscoveryOptions {
  readonly clientId: ClientId;
}

const NOWHERE: ReadonlySet<DatacenterId> = new Set();

export class DatacenterRouter {
  readonly lifecycle: ClientLifecycle;
  readonly pin = new HistoryPin();
  readonly #options: RouterOptions;
  readonly #datacenters: RemoteDatacenter[];
  /** The region of the last known leader, where the next one is looked for first. */
  #primaryRegion: Region;
  /** Live ones, nearest first. */
  #ranked: readonly RemoteDatacenter[] = [];
  /** The datacenters to try for an operation that needs the leader: the leader, then the primary region, then the others. */
  #rankedForLeader: readonly RemoteDatacenter[] = [];
  /** The last reported leader; null if unknown. */
  #leader: DatacenterId | null;
  /** Whether a request for the leader was sent since the last leader lookup. */
  #leaderUsed = false;
  #queryingLeader = false;
  /** Set after a failure, or when a response names an unknown datacenter. */
  #isViewSuspect = false;
  #refreshing = false;
  /** Seeded by the client id, so that clients that start together do not ping together. */
  readonly #random: Prng;
  /** When each datacenter is measured again, and when the view is refreshed. */
  readonly #dueAtMs = new Map<RemoteDatacenter | "view", number>();
  #cancelRecheck: CancelTimer | null = null;
  #recheckAtMs = Number.POSITIVE_INFINITY;
  /** Callers waiting for a reachable datacenter. Invariant: empty while #ranked is not. */
  #waiting: (() => void)[] = [];

  /** @throws KvorumError unreachable — no datacenter is found able to serve within the timeout; and as discoverCluster */
  static async open(options: RouterOptions): Promise<DatacenterRouter> {
    const deadlineAtMs = options.clock.nowMs() + options.timeoutMs;
    const discovery = await discoverCluster(options);
    const router = new DatacenterRouter(options, discovery.view, discovery);
    await router.#measureFirst(deadlineAtMs);
    if (router.nearest === null) {
      const reasons = router.describeDown() || "no ping was answered";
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
    for (const remote of router.#datacenters) {
      remote.reach = reachOf(remote.datacenter);
    }
    router.#rank();
    router.#scheduleRecheck();
    return router;
  }

  private constructor(options: RouterOptions, view: ClusterView, discovery: Discovery | null) {
    this.#options = options;
    this.lifecycle = new ClientLifecycle(options.clock);
    this.lifecycle.onChange((state, previous) => this.#onStateChange(state, previous));
    this.pin.observe(view, { mayReplace: true });
    this.#datacenters = view.datacenters.map((address) => this.#datacenterFrom(address, discovery));
    this.#primaryRegion = view.primaryRegion;
    this.#leader = view.leader;
    this.#random = createPrng(crc32Of(sharedUtf8(options.clientId)));
  }

  /** The nearest reachable datacenter, or null. */
  get nearest(): RemoteDatacenter | null {
    return this.#ranked[0] ?? null;
  }

  /**
   * The best datacenter not in `avoided`, or the best overall if all are; null if none is reachable.
   * @param route `leader` for requests that need the leader, `any` for those that any replica can serve
   */
  pick(route: "leader" | "any", avoided: ReadonlySet<DatacenterId>): RemoteDatacenter | null {
    if (route === "any") {
      return firstNotIn(avoided, this.#ranked) ?? this.nearest;
    }
    this.#leaderUsed = true;
    return this.#pickForLeader(avoided);
  }

  /** Makes a datacenter that could not reach the leader, and so does not lead, the last choice for a while. */
  reportLeaderless(datacenter: RemoteDatacenter): void {
    datacenter.leaderlessUntilMs = this.#options.clock.nowMs() + LEADERLESS_MS;
    this.#isViewSuspect = true;
    if (this.#leader === datacenter.datacenter) {
      this.#leader = null;
      this.#rank();
    }
  }

  /** Records a leader hint from a node. */
  reportLeader(leader: DatacenterId): void {
    if (this.#leader !== leader) {
      this.#leader = leader;
      const known = this.#datacenters.find(({ datacenter }) => datacenter === leader);
      this.#primaryRegion = known?.region ?? this.#primaryRegion;
      this.#isViewSuspect ||= known === undefined;
      this.#rank();
    }
  }

  /** Records the leader after it served a leader-only request, and stops avoiding it. */
  confirmLeader(leader: DatacenterId): void {
    const known = this.#datacenters.find(({ datacenter }) => datacenter === leader);
    if (known !== undefined) {
      known.leaderlessUntilMs = 0;
    }
    this.reportLeader(leader);
  }

  /** Records that a datacenter served a request that another could not, so it knows the current leader. */
  reportServed(datacenter: RemoteDatacenter): void {
    void this.#queryLeader(datacenter, (leader) => this.confirmLeader(leader));
  }

  /** Resolves once some datacenter answers; never, when the router is closed first. */
  async whenReachable(): Promise<void> {
    if (this.nearest === null) {
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
      });
    }
  }

  /** Marks a datacenter down until it responds to pings again. */
  reportDown(datacenter: RemoteDatacenter, error: KvorumError): void {
    datacenter.markDown(error);
    datacenter.finding = { kind: "unknown" };
    // Its whole region may be gone: check the siblings in parallel, rather than wait for a timeout at each in turn.
    for (const sibling of this.#datacenters) {
      if (sibling.region === datacenter.region && sibling.reach.status === "live") {
        void this.#measure(sibling);
      }
    }
    this.#isViewSuspect = true;
    this.#rank();
    // A diverged node answers pings, so an early recheck would only send operations back to it.
    this.#scheduleRecheck(error.code === "replica_diverged" ? RECHECK_MS : RECHECK_SOON_MS);
  }

  /** The unreachable datacenters, grouped by reason: "A and B (connection refused), C (…)". */
  describeDown(): string {
    const down = this.#datacenters.flatMap(({ datacenter, reach }) =>
      reach.status === "down" ? [{ datacenter, reason: reach.error.details.reason ?? reach.error.message }] : [],
    );
    return [...Map.groupBy(down, ({ reason }) => reason)]
      .map(([reason, alike]) => `${alike.map(({ datacenter }) => datacenter).join(" and ")} (${reason})`)
      .join(", ");
  }

  /** Whether the client may ping the nodes. */
  get #isConnected(): boolean {
    const { status } = this.lifecycle.state;
    return status !== "idle" && status !== "closed";
  }

  #onStateChange({ status }: ClientState, previous: ClientState): void {
    if (!this.#isConnected) {
      this.#cancelRecheck?.();
      this.#recheckAtMs = Number.POSITIVE_INFINITY;
      for (const { connection } of this.#datacenters) {
        if (status === "closed") {
          connection.close();
        } else {
          connection.disconnect();
        }
      }
    } else if (previous.status === "idle") {
      // The operation waits for the first response. A write to a node that has gone meanwhile would have an unknown outcome.
      for (const datacenter of this.#datacenters) {
        datacenter.reach = { status: "unmeasured" };
        datacenter.finding = { kind: "unknown" };
        void this.#measure(datacenter, 1);
      }
      this.#rank();
      this.#scheduleRecheck();
    }
  }

  /**
   * The responding seed keeps the address that was dialed: behind a port mapping its advertised address may not work.
   */
  #datacenterFrom(
    { datacenter, region, grpc, voter }: DatacenterAddress,
    discovery: Discovery | null,
  ): RemoteDatacenter {
    const { seeds, addresses, connect, clientRegion } = this.#options;
    const answered = discovery !== null && datacenter === discovery.view.answeredBy;
    const address = addresses.get(datacenter) ?? grpc;
    return new RemoteDatacenter({
      datacenter,
      region,
      voter,
      pin: this.pin,
      named: answered || seeds.includes(address),
      connection: answered ? discovery.connection : connect({ address, clientRegion }),
    });
  }

  #pickForLeader(avoided: ReadonlySet<DatacenterId>): RemoteDatacenter | null {
    const nowMs = this.#options.clock.nowMs();
    const promising = this.#rankedForLeader.find(
      ({ datacenter, leaderlessUntilMs }) => leaderlessUntilMs <= nowMs && !avoided.has(datacenter),
    );
    return promising ?? firstNotIn(avoided, this.#rankedForLeader) ?? this.#rankedForLeader[0] ?? null;
  }

  /**
   * Measures all concurrently, and waits twice as long as the first takes: anything slower is not the nearest. The rest
   * continues in the background. At the deadline, any datacenter that has responded is accepted.
   */
  async #measureFirst(deadlineAtMs: number): Promise<void> {
    const startedAtMs = this.#options.clock.nowMs();
    const all = Promise.all(this.#datacenters.map((datacenter) => this.#measure(datacenter)));
    this.#scheduleRecheck();
    await within(this.#options.clock, deadlineAtMs - startedAtMs, this.whenReachable());
    const nowMs = this.#options.clock.nowMs();
    const graceMs = Math.max(MEASURE_GRACE_MS_MIN, nowMs - startedAtMs);
    await within(this.#options.clock, Math.min(graceMs, deadlineAtMs - nowMs), all);
    this.#rank();
  }

  async #measure(datacenter: RemoteDatacenter, pings = MEASURE_PINGS): Promise<void> {
    const before = datacenter.finding;
    await datacenter.measure(pings);
    if (!this.#isConnected) {
      datacenter.connection.disconnect();
      return;
    }
    this.#rank();
    if (datacenter.finding.kind === "other" && before.kind !== "other") {
      for (const live of this.#ranked) {
        void this.#measure(live);
      }
    }
    this.#checkHistory();
  }

  #checkHistory(): void {
    const { id, isFinal } = this.pin;
    const error = isFinal && id !== undefined ? findReplacement(this.#datacenters, id) : undefined;
    if (error === null) {
      this.lifecycle.historyFound();
    } else if (error !== undefined) {
      this.lifecycle.historyReplaced(error);
    }
  }

  #rank(): void {
    const { clientId, clientRegion } = this.#options;
    const live = this.#datacenters.flatMap((remote) => {
      const { datacenter, region, named, reach } = remote;
      return reach.status === "live" ? [{ datacenter, region, named, rttMs: reach.rttMs, remote }] : [];
    });
    const rank = (candidates: typeof live): readonly RemoteDatacenter[] =>
      rankDatacenters(candidates, { region: clientRegion, clientId }).map(({ remote }) => remote);
    this.#ranked = rank(live);
    const primary = rank(live.filter(({ region }) => region === this.#primaryRegion));
    const outward = [...primary, ...this.#ranked.filter(({ region }) => region !== this.#primaryRegion)];
    const leads = ({ datacenter }: RemoteDatacenter): boolean => datacenter === this.#leader;
    this.#rankedForLeader = [...outward.filter(leads), ...outward.filter((remote) => !leads(remote))];
    if (live.length > 0) {
      this.#resumeWaiting();
    }
  }

  #resumeWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resume of waiting) {
      resume();
    }
  }

  /** Never postpones a recheck, or a series of failures would prevent it. Does not keep the process alive. */
  #scheduleRecheck(delayMs = this.nearest === null ? RECHECK_SOON_MS : this.#jittered(RECHECK_MS)): void {
    const { clock } = this.#options;
    const atMs = clock.nowMs() + delayMs;
    if (this.#isConnected && atMs < this.#recheckAtMs) {
      this.#cancelRecheck?.();
      this.#recheckAtMs = atMs;
      this.#cancelRecheck = clock.callAfter(delayMs, () => this.#recheck(), { unref: true });
    }
  }

  #recheck(): void {
    this.#recheckAtMs = Number.POSITIVE_INFINITY;
    // A ping keeps the process alive, and its connection attempt cannot be unreferenced. If pings to silent nodes overlapped, a program
    // that has finished would never exit.
    if (this.lifecycle.state.status !== "active" && this.#datacenters.some(({ isMeasuring }) => isMeasuring)) {
      this.#scheduleRecheck();
      return;
    }
    for (const datacenter of this.#datacenters) {
      if (this.#takeIfDue(datacenter) || datacenter.reach.status === "down") {
        void this.#measure(datacenter);
      }
    }
    if (this.#leaderUsed) {
      this.#leaderUsed = false;
      const asked = this.#pickForLeader(NOWHERE);
      if (asked !== null) {
        void this.#queryLeader(asked, (leader) => this.reportLeader(leader));
      }
    }
    if (this.#takeIfDue("view") || this.#isViewSuspect) {
      void this.#refreshView();
    }
    this.#scheduleRecheck();
  }

  /** Whether a periodic task is due, in which case its next run is scheduled. The first run is at a random point of a period. */
  #takeIfDue(task: RemoteDatacenter | "view"): boolean {
    const nowMs = this.#options.clock.nowMs();
    // A datacenter was measured when it was added, so its first period is skipped.
    const skippedMs = task === "view" ? 0 : REMEASURE_MS;
    const dueAtMs = this.#dueAtMs.get(task) ?? nowMs + skippedMs + this.#random.float() * REMEASURE_MS;
    this.#dueAtMs.set(task, nowMs >= dueAtMs ? nowMs + this.#jittered(REMEASURE_MS) : dueAtMs);
    return nowMs >= dueAtMs;
  }

  #jittered(intervalMs: number): number {
    return Math.round(intervalMs * (1 - INTERVAL_JITTER_SHARE * this.#random.float()));
  }

  /**
   * Asks the current target for the leader, so that a leader change is noticed within RECHECK_MS even if the target
   * forwards.
   */
  async #queryLeader(asked: RemoteDatacenter, onLeader: (leader: DatacenterId) => void): Promise<void> {
    if (this.#queryingLeader) {
      return;
    }
    this.#queryingLeader = true;
    const pong = await asked.ping(PING_TIMEOUT_MS).catch(() => null);
    this.#queryingLeader = false;
    if (!this.#isConnected || pong === null) {
      return; // its session detects whether it is down
    }
    if (!pong.ready) {
      this.reportLeaderless(asked);
    } else if (pong.leader !== null) {
      onLeader(pong.leader);
    }
  }

  /** Merges the view of any reachable datacenter. Removed datacenters stay in the list as unreachable. */
  async #refreshView(): Promise<void> {
    const asked = this.#pickForLeader(NOWHERE);
    if (this.#refreshing || asked === null) {
      return;
    }
    this.#refreshing = true;
    this.#isViewSuspect = false;
    const view = await viewOf(asked);
    this.#refreshing = false;
    if (!this.#isConnected || view === null || this.pin.isOther(view.history)) {
      return;
    }
    for (const remote of this.#datacenters) {
      remote.voter = view.datacenters.some(({ datacenter, voter }) => datacenter === remote.datacenter && voter);
    }
    const known = new Set(this.#datacenters.map(({ datacenter }) => datacenter));
    const added = view.datacenters.filter(({ datacenter }) => !known.has(datacenter));
    for (const address of added) {
      const datacenter = this.#datacenterFrom(address, null);
      this.#datacenters.push(datacenter);
      void this.#measure(datacenter);
    }
    if (view.leader !== null) {
      this.reportLeader(view.leader);
    } else if (this.#leader === null) {
      this.#primaryRegion = view.primaryRegion;
    }
    this.#rank();
  }
}

/** Resolves with that datacenter's view of the cluster; null if it returns none. */
async function viewOf(asked: RemoteDatacenter): Promise<ClusterView | null> {
  return await asked.connection.discover(PING_TIMEOUT_MS).catch(() => null);
}

function firstNotIn(
  avoided: ReadonlySet<DatacenterId>,
  ranked: readonly RemoteDatacenter[],
): RemoteDatacenter | undefined {
  return ranked.find(({ datacenter }) => !avoided.has(datacenter));
}

// The API of kvorum/testing: a SimCluster as an application's tests use it, with places named by strings.

import { createInstantMs, KvorumError, parseDatacenterId } from "@kvorum/base";
import {
  DEFAULT_RUN,
  FaultCalls,
  type FaultControls,
  notCaughtUpError,
  transferLeadershipTo,
} from "@kvorum/cluster/portable";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import type { LostWrites } from "@kvorum/replica";
import { findLeader } from "@kvorum/replica";
import { Kv, type KvAudit, type KvConsistencyLevel } from "@kvorum/sdk";
import type { DatacenterStatus, ObservedDatacenter, SimCluster } from "@kvorum/sim-cluster";
import type { ClusterTime } from "@kvorum/sim-cluster/internals";
import { conditionNotMet, observe, slowDisksOf, statusesOf } from "@kvorum/sim-cluster/internals";
import { allowForDelay, type LinkChange, resolveClientRegion, type Topology, type WanChange } from "@kvorum/wan";
import { endOfExpectedRefusals, expectRefusalsAfter } from "../test-clock/expected-rejections.ts";
import type { TestTime } from "../test-clock/test-time.ts";
import { waitUntil } from "../test-clock/wait-until.ts";
import { CallsInFlight } from "./calls-in-flight.ts";
import { watchCatchUp } from "./watch-catch-up.ts";

/** The default timeout of a test's `until`, in ms: several elections. */
const UNTIL_MS_DEFAULT = 60_000;

export interface ClientOptions {
  /** Default consistency level of reads. Default: strong. */
  readonly consistency?: KvConsistencyLevel | undefined;
  /** Default timeout of calls, in ms. Default: 5000. */
  readonly timeoutMs?: number | undefined;
  /** The database to open. Default: the default database. */
  readonly database?: string | undefined;
  /** A unique name that fixes the client's id, regardless of other clients. Default: by creation order. */
  readonly name?: string | undefined;
  /** Attaches the call site and client context to eventual reads, for a ReadAudit. Default: off. */
  readonly audit?: KvAudit | undefined;
}

/** Created by createCluster(). */
export class EmulatedCluster extends FaultCalls<void> {
  readonly topology: Topology;
  readonly #cluster: SimCluster;
  /** @internal Null on real time, and without jumps. */
  readonly testTime: TestTime | null;
  /** The time that the test sees. */
  readonly #time: TestTime | ClusterTime;
  readonly #datacenters: readonly ObservedDatacenter[];
  readonly #clients: Kv[] = [];
  readonly #clientNames = new Set<string>();
  readonly #closing = new AbortController();
  readonly #closed = new AbortController();
  readonly #calls = new CallsInFlight(this.#closing.signal);
  #shutdown: Promise<void> | undefined;
  /** Known only of `await using`. */
  #isCloseAwaited = false;

  /** @internal Use createCluster(). */
  constructor(cluster: SimCluster, testTime: TestTime | null) {
    const faultControls = (): FaultControls => {
      testTime?.detector.faultChanged();
      return cluster.faultControls();
    };
    // The simulated controls act, and throw, before they return their promise.
    super({ topology: cluster.topology, faultControls }, (start) => void start());
    this.topology = cluster.topology;
    this.#cluster = cluster;
    this.testTime = testTime;
    this.#time = testTime ?? cluster.time;
    this.#datacenters = cluster.datacenters.map((it) => observe(it, cluster.datacenters, testTime?.clock));
  }

  /** The cluster's monotonic time in ms, from an arbitrary origin before its creation. */
  get nowMs(): number {
    return this.#time.clock.now();
  }

  /** The cluster's wall time in ms since 1970, which determines key expiry. */
  get wallNowMs(): number {
    return Math.floor(this.#time.clock.wallNow());
  }

  /** Aborted by close(). */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** @internal Aborted when the application has reacted to the calls that close() has failed. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** @internal Whether the running code may be a caller of close() that does not await it. That runs before any call has failed. */
  get mayCloserBeRunning(): boolean {
    return this.closing.aborted && !this.#isCloseAwaited && !this.#calls.hasFailedAtClose;
  }

  /** The leader of the latest term in the latest epoch; null if there is none. */
  get leader(): string | null {
    return findLeader(this.status)?.datacenter ?? null;
  }

  /** The status of every datacenter, ordered by region. */
  get status(): readonly DatacenterStatus[] {
    return statusesOf(this.#cluster.datacenters, this.testTime?.clock);
  }

  /** Every datacenter, region by region as the topology lists them. */
  get datacenters(): readonly ObservedDatacenter[] {
    return this.#datacenters;
  }

  /** Opens a client in a region, which need not have a datacenter. Closing the cluster closes the client. */
  client(region: string, options: ClientOptions = {}): Kv {
    const { consistency = "strong", timeoutMs = TIMEOUT_MS_DEFAULT, database, name, audit } = options;
    const submitter = this.#cluster.connect({
      region: resolveClientRegion(this.topology, region),
      // So that a test can tell which datacenter serves a region.
      seeds: this.topology.regions.flatMap(({ datacenters }) => datacenters.slice(0, 1)),
      name: name === undefined ? "unnamed" : this.#newClientName(name),
      intercept: this.#calls.createInterceptor(this.testTime?.createInterceptor()),
      idleClock: this.testTime?.clock,
    });
    const kv = new Kv({ submitter, consistency, timeoutMs, database, audit });
    this.#clients.push(kv);
    return kv;
  }

  /** Advances time by `durationMs`. Virtual time needs no real waiting, and jumps over idle stretches. Timers that are due at the end have fired. */
  async advance(durationMs: number): Promise<void> {
    await this.#time.advance(durationMs);
  }

  /** Advances time to `atMs`, or until `signal` is aborted, which is not an error. May be called concurrently. */
  async sleepUntil(atMs: number, signal?: AbortSignal): Promise<void> {
    await this.#time.sleepUntil(atMs, signal);
  }

  /** @internal Virtual time stands still until `work` has settled. */
  suspendDuring<T>(work: Promise<T>): Promise<T> {
    this.#cluster.time.suspendDuring(work);
    return work;
  }

  /** Calls back when `nowMs` reaches `atMs`. Unlike sleepUntil, it does not advance time. @returns a function that cancels it */
  callAt(atMs: number, callback: () => void): () => void {
    return this.#time.clock.callAt(createInstantMs(atMs), () => {
      if (this.closing.aborted) {
        return;
      }
      this.#cluster.time.yieldToCaller();
      // An exception must not stop the cluster.
      void Promise.resolve().then(callback);
    });
  }

  /**
   * Advances time until `isDone` returns true. An async condition is checked after every write, and otherwise at intervals that
   * grow to a tenth of the time waited.
   * @throws KvorumError deadline_exceeded — not within `withinMs` (default: 60,000, plus the longest delay of a region)
   * @throws whatever `isDone` throws
   */
  async until(isDone: () => boolean | PromiseLike<boolean>, withinMs?: number): Promise<void> {
    const timeoutMs = withinMs ?? this.#defaultTimeoutMs;
    if (!(await this.#waitUntil(isDone, timeoutMs))) {
      throw conditionNotMet(timeoutMs);
    }
  }

  /**
   * Advances time until every datacenter that is up, and whose replication is not paused, has all committed entries. A delayed
   * region has then applied them, and holds back new ones. Writes that are made during its delay are not waited for.
   * @throws KvorumError deadline_exceeded — not within `withinMs` (default: as for until()); names the replicas
   */
  async caughtUp(withinMs?: number): Promise<void> {
    const timeoutMs = withinMs ?? this.#defaultTimeoutMs;
    const findBehind = watchCatchUp(this.#cluster);
    if (!(await this.#waitUntil(() => findBehind()?.length === 0, timeoutMs))) {
      throw notCaughtUpError(findBehind(), timeoutMs);
    }
  }

  /** Stops sending entries to the region, so that a forced failover to it loses them. Entries in flight still arrive. For stale reads, use lag(). */
  pauseShipping(region: string): void {
    this.testTime?.detector.faultChanged();
    this.#cluster.network.pauseShipping(this.#cluster.regionNamed(region));
  }

  resumeShipping(region: string): void {
    this.testTime?.detector.faultChanged();
    this.#cluster.network.resumeShipping(this.#cluster.regionNamed(region));
  }

  /** All active link changes. */
  get links(): readonly LinkChange[] {
    return this.#cluster.network.active;
  }

  /** The injected flush delay in ms, by datacenter. */
  get slowDisks(): Readonly<Record<string, number>> {
    return slowDisksOf(this.#cluster.datacenters);
  }

  /** Applies link changes directly, several at once. Healing links this way does not heal disks. */
  changeLinks(change: WanChange): void {
    this.testTime?.detector.faultChanged();
    this.#cluster.network.change(change);
  }

  /**
   * Makes eventual reads on every replica as stale as the model allows: they see nothing committed less than `boundMs`
   * ago, even if the replica has it. Null disables this.
   * @throws KvorumError invalid_argument — not above 0, or above 60,000
   */
  adversary(boundMs: number | null): void {
    this.testTime?.detector.faultChanged();
    for (const datacenter of this.#cluster.datacenters) {
      datacenter.configureAdversary(boundMs);
    }
  }

  /**
   * Transfers leadership to `to`, or to the voter with the longest log. Resolves when that voter is the leader.
   * @throws KvorumError no_leader — there is no leader; deadline_exceeded, unreachable — the transfer did not complete
   */
  async transferLeadership(to?: string): Promise<void> {
    await transferLeadershipTo(this.#cluster.operator, to === undefined ? null : parseDatacenterId(to), DEFAULT_RUN);
  }

  /**
   * Makes another region the primary. A planned failover loses nothing. A forced one, for a lost primary region, loses
   * unshipped writes, and waits for the old region's lease to expire unless that region is known to be down.
   * @returns the lost writes, according to the old voters' disks; null for a planned failover
   * @throws KvorumError deadline_exceeded — the failover did not complete
   * @throws KvorumError epoch_refused — forced, and a majority of regions cannot be reached
   * @throws KvorumError expectation_failed — forced, and no datacenter of the region is up
   */
  async failover(
    region: string,
    {
      force = false,
      isPrimaryDown = false,
    }: { readonly force?: boolean; readonly isPrimaryDown?: boolean | undefined } = {},
  ): Promise<LostWrites | null> {
    this.testTime?.detector.faultChanged();
    const { lost } = await this.#cluster.failOver({ to: this.#cluster.regionNamed(region), force, isPrimaryDown });
    return lost;
  }

  /** Shuts the cluster down. Cancels its timers, and fails its calls with `BadResource`, without an unhandled rejection. Idempotent. */
  close(): Promise<void> {
    this.#shutdown ??= this.#shutDown();
    return this.#shutdown;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isCloseAwaited = true;
    return this.close();
  }

  /** `closed` restores the globals. Before the reactions to the failed calls, that would give them real timers and the real `fetch`. */
  async #shutDown(): Promise<void> {
    this.#closing.abort();
    expectRefusalsAfter(this.closing);
    // A test that does not await the close needs its globals at once. Otherwise they stay, for a job that has just woken the test.
    if (this.mayCloserBeRunning && this.#calls.count === 0) {
      this.#closed.abort();
    }
    for (const kv of this.#clients) {
      kv[Symbol.dispose]();
    }
    try {
      await this.#cluster.close();
      await endOfExpectedRefusals();
    } finally {
      this.#closed.abort();
    }
  }

  get #defaultTimeoutMs(): number {
    return allowForDelay(UNTIL_MS_DEFAULT, [...this.topology.regions, ...this.#cluster.statuses]);
  }

  #waitUntil(isDone: () => boolean | PromiseLike<boolean>, timeoutMs: number): Promise<boolean> {
    return waitUntil(isDone, timeoutMs, { cluster: this.#cluster, testTime: this.testTime });
  }

  #newClientName(name: string): string {
    if (this.#clientNames.has(name)) {
      throw new KvorumError("invalid_argument", `there is a client named ${name} already`);
    }
    this.#clientNames.add(name);
    return `client named ${name}`;
  }
}

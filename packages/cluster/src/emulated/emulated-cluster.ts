// The API of kvorum/testing: a SimCluster as an application's tests use it, with places named by strings.
import { createInstantMs, KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { LostWrites } from "@kvorum/replica";
import { Kv, type KvAudit, type KvConsistencyLevel } from "@kvorum/sdk";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/sdk/remote";
import { type LinkChange, regionOf, type Topology, type WanChange } from "@kvorum/wan";
import { handOverLead } from "../steps/hand-over-lead.ts";
import { DEFAULT_RUN } from "../steps/operator.ts";
import { findLeader } from "../steps/who-leads.ts";
import { type DatacenterStatus, statusesOf } from "./datacenter-status.ts";
import { type EmulatedDatacenter, slowDisksOf } from "./emulated-datacenter.ts";
import type { SimCluster } from "./sim-cluster.ts";

export interface ClientOptions {
  /** Of reads that do not name one. Default: strong. */
  readonly consistency?: KvConsistencyLevel | undefined;
  /** Of calls that do not name one, in ms. Default: 5000. */
  readonly timeoutMs?: number | undefined;
  /** Default: the default one. */
  readonly database?: string | undefined;
  /** Fixes the client's id, whatever other clients there are; no two have the same. Default: by the order of the calls. */
  readonly name?: string | undefined;
  /** Its eventual reads say where they stand and what it knows, for a ReadAudit. Default: they do not. */
  readonly audit?: KvAudit | undefined;
}

/** Which way a fault of links acts. */
export interface LinkDirection {
  /** From the first place to the second only. Default: false. */
  readonly oneWay?: boolean | undefined;
}

/** What can be seen of a datacenter of a cluster from outside. */
export type ObservedDatacenter = Pick<
  EmulatedDatacenter,
  "id" | "region" | "status" | "failure" | "isPaused" | "configuredRttMs" | "measureLink" | "commitRecords" | "branches"
>;

/**
 * Made by createCluster(). A place is a region or a datacenter.
 *
 * Any method that takes a place throws KvorumError invalid_argument for one that there is not.
 */
export class EmulatedCluster {
  readonly topology: Topology;
  readonly #cluster: SimCluster;
  readonly #clients: Kv[] = [];
  readonly #clientNames = new Set<string>();
  readonly #closing = new AbortController();

  constructor(cluster: SimCluster) {
    this.topology = cluster.topology;
    this.#cluster = cluster;
  }

  /** Ms since some moment before the cluster was made, on its own clock. */
  get nowMs(): number {
    return this.#cluster.time.clock.now();
  }

  /** Ms since 1970 on its own clock, by which keys expire. */
  get wallNowMs(): number {
    return Math.floor(this.#cluster.time.clock.wallNow());
  }

  /** Aborted by close(). */
  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  /** The datacenter that leads, by the latest term in the latest epoch; null while none does. */
  get leader(): string | null {
    return findLeader(this.status)?.datacenter ?? null;
  }

  /** What every datacenter says of itself, region by region. */
  get status(): readonly DatacenterStatus[] {
    return statusesOf(this.#cluster.datacenters);
  }

  /** Every datacenter, region by region as the topology lists them. */
  get datacenters(): readonly ObservedDatacenter[] {
    return this.#cluster.datacenters;
  }

  /** A client in a region, with or without a datacenter in it. Closed with the cluster at the latest. */
  client(region: string, options: ClientOptions = {}): Kv {
    const { consistency = "strong", timeoutMs = TIMEOUT_MS_DEFAULT, database, name, audit } = options;
    const submitter = this.#cluster.connect({
      region: parseRegion(region),
      // So that a test can tell which datacenter serves a region.
      seeds: this.topology.regions.flatMap(({ datacenters }) => datacenters.slice(0, 1)),
      name: name === undefined ? "unnamed" : this.#newClientName(name),
    });
    const kv = new Kv({ submitter, consistency, timeoutMs, database, audit });
    this.#clients.push(kv);
    return kv;
  }

  /** Lets time pass. On virtual time that takes none, and nothing else lets time pass but a call that is waited for. */
  async advance(durationMs: number): Promise<void> {
    await this.#cluster.time.advance(durationMs);
  }

  /** Lets time pass until its clock shows `atMs`, or until `signal` is aborted, which is no error. Many may sleep at once. */
  async sleepUntil(atMs: number, signal?: AbortSignal): Promise<void> {
    await this.#cluster.time.sleepUntil(atMs, signal);
  }

  /** Calls back when `nowMs` reaches `atMs`. Unlike sleepUntil, it does not advance time. @returns a function that cancels it */
  callAt(atMs: number, callback: () => void): () => void {
    const { time } = this.#cluster;
    return time.clock.callAt(createInstantMs(atMs), () => {
      // Ending a demand makes time pause for the caller's promise reactions. An exception must not stop the cluster.
      time.begin(() => false)();
      void Promise.resolve().then(callback);
    });
  }

  /**
   * Lets time pass until `isDone`.
   * @throws KvorumError deadline_exceeded — not within `withinMs` (default: 60,000)
   */
  async until(isDone: () => boolean, withinMs?: number): Promise<void> {
    await this.#cluster.until(isDone, withinMs);
  }

  /** Lets time pass until every datacenter that is up and not held back has everything that is committed. */
  async caughtUp(): Promise<void> {
    await this.until(() => this.#cluster.isCaughtUp);
  }

  /** Stops replication to the region. It keeps serving its current state, including entries already in flight. */
  pauseShipping(region: string): void {
    this.#cluster.network.pauseShipping(this.#cluster.regionNamed(region));
  }

  resumeShipping(region: string): void {
    this.#cluster.network.resumeShipping(this.#cluster.regionNamed(region));
  }

  /** Every change of links that is in force. */
  get links(): readonly LinkChange[] {
    return this.#cluster.network.active;
  }

  /** How much longer flushes take where they do, in ms, by datacenter. */
  get slowDisks(): Readonly<Record<string, number>> {
    return slowDisksOf(this.#cluster.datacenters);
  }

  /** Applies link changes like the methods below, several at once. Healing links this way does not heal disks. */
  changeLinks(change: WanChange): void {
    this.#cluster.network.change(change);
  }

  /** Cuts the links between two places; `b` null: between one and everybody outside of it. */
  partition(a: string, b: string | null, { oneWay = false }: LinkDirection = {}): void {
    this.changeLinks({ changes: [{ from: a, to: b, bothWays: !oneWay, partitioned: true }] });
  }

  /** Cuts a place off from everybody else. A region stays whole, its clients included. */
  isolate(place: string): void {
    this.partition(place, null);
  }

  /** Gives the links between two places, or one and everybody outside of it, another round trip. */
  slow(a: string, b: string | null, { rttMs }: { readonly rttMs: number }): void {
    this.changeLinks({ changes: [{ from: a, to: b, bothWays: true, rttMs }] });
  }

  /** Packets between two places, or one and everybody outside of it, are lost: 0 to 100 percent. */
  loss(a: string, b: string | null, { percent, oneWay = false }: LinkDirection & { readonly percent: number }): void {
    this.changeLinks({ changes: [{ from: a, to: b, bothWays: !oneWay, lossPercent: percent }] });
  }

  /** The links between two places, or one and everybody outside of it, carry so much and no more. */
  bandwidth(
    a: string,
    b: string | null,
    { bytesPerSecond, oneWay = false }: LinkDirection & { readonly bytesPerSecond: number },
  ): void {
    this.changeLinks({ changes: [{ from: a, to: b, bothWays: !oneWay, bandwidthBytesPerSecond: bytesPerSecond }] });
  }

  /**
   * Flushes take so much longer at a place, in ms, whichever process asks for them; null: no longer than they do.
   * @throws KvorumError invalid_argument — more than 10,000 ms
   */
  slowDisk(place: string, flushMs: number | null): void {
    for (const datacenter of this.#datacentersAt(place)) {
      datacenter.slowDisk(flushMs ?? 0);
    }
  }

  /**
   * Removes the link and disk faults of a region or datacenter. Without arguments it removes all of them, and resumes paused
   * replication. With `other` it heals only the links between the two.
   */
  heal(place?: string, other?: string): void {
    if (place === undefined) {
      this.changeLinks({ healAll: true });
    } else {
      this.changeLinks({ changes: [{ from: place, to: other ?? null, bothWays: true, heal: true }] });
    }
    if (other === undefined) {
      const healed = place === undefined ? this.#cluster.datacenters : this.#datacentersIn(place);
      for (const datacenter of healed) {
        datacenter.slowDisk(0);
      }
    }
  }

  /**
   * Eventual reads return the worst value that the model allows, everywhere: nothing that was committed less than `boundMs` ago,
   * be the replica as quick as it may. Null: no more.
   * @throws KvorumError invalid_argument — not above 0, or above 60,000
   */
  adversary(boundMs: number | null): void {
    for (const datacenter of this.#cluster.datacenters) {
      datacenter.configureAdversary(boundMs);
    }
  }

  /** The processes of a place are frozen: nothing runs in them, and what reaches them waits for them to wake. */
  pause(place: string): void {
    for (const datacenter of this.#datacentersAt(place)) {
      datacenter.pause();
    }
  }

  /** They wake, late: timers and messages reach them now, in the order in which they were due. */
  resume(place: string): void {
    for (const datacenter of this.#datacentersAt(place)) {
      datacenter.resume();
    }
  }

  /** The processes of a place end in order: each hands over what it leads, answers what it has taken, and is down. */
  async stop(place: string): Promise<void> {
    await Promise.all(this.#datacentersAt(place).map((datacenter) => datacenter.stop()));
  }

  /** The processes of a place die: memory is lost, and what its disks had not flushed. */
  async kill(place: string): Promise<void> {
    await Promise.all(this.#datacentersAt(place).map((datacenter) => datacenter.kill()));
  }

  /** Starts what is down at a place on its disks. It serves when it has caught up. */
  async restart(place: string): Promise<void> {
    await this.#cluster.start(this.#datacentersAt(place));
  }

  /** The processes of a place die, their disks are replaced by empty ones, and they are started again. */
  async wipe(place: string): Promise<void> {
    await Promise.all(this.#datacentersAt(place).map((datacenter) => datacenter.wipe()));
    await this.restart(place);
  }

  /**
   * Another voter takes over from the leader: `to`, or the one that has most of the log. Returns when it leads.
   * @throws KvorumError no_leader — there is no leader; deadline_exceeded, unreachable — the transfer did not complete
   */
  async transferLeadership(to?: string): Promise<void> {
    await handOverLead(this.#cluster.operator, to === undefined ? null : parseDatacenterId(to), DEFAULT_RUN);
  }

  /**
   * Makes another region the primary one: planned, losing nothing; or forced, when the primary region is gone: what had not
   * been shipped is lost. Forced it waits until the old region's lease has run out, unless the old region is known to be down.
   * @returns what was lost, as the disks of the old voters show it; null if it was planned
   * @throws KvorumError deadline_exceeded — it does not come about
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
    const { lost } = await this.#cluster.failOver({ to: this.#cluster.regionNamed(region), force, isPrimaryDown });
    return lost;
  }

  /** Shuts the cluster down; calls in flight fail. Idempotent. */
  close(): Promise<void> {
    this.#closing.abort();
    for (const kv of this.#clients) {
      kv[Symbol.dispose]();
    }
    return this.#cluster.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #newClientName(name: string): string {
    if (this.#clientNames.has(name)) {
      throw new KvorumError("invalid_argument", `there is a client named ${name} already`);
    }
    this.#clientNames.add(name);
    return `client named ${name}`;
  }

  /** None in a region of clients. */
  #datacentersIn(place: string): readonly EmulatedDatacenter[] {
    return this.#cluster.datacenters.filter(({ id, region }) => id === place || region === place);
  }

  #datacentersAt(place: string): readonly EmulatedDatacenter[] {
    const found = this.#datacentersIn(place);
    if (found.length === 0) {
      regionOf(this.topology, parseDatacenterId(place)); // says what there is
    }
    return found;
  }
}

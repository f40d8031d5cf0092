// Draws pauses, changes of lag, overlaps, heals, restarts, wipes and failovers. The oracle is the test's own record of its writes and
// faults: from it follow the oldest and the newest value that each datacenter may show, the least age of a read, and the lost writes.
import { createPrng, type DatacenterId, mustExist, type Prng, parseRegion, type Region } from "@kvorum/base";
import { drawOne, FaultRunner, type InjectedFault } from "@kvorum/cluster";
import { seedsOf } from "@kvorum/runtime/testing";
import { Kv } from "@kvorum/sdk";
import { createSimCluster, type SimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";

const STEPS = 40;
/** Longer than an entry takes to reach any replica. */
const ARRIVAL_MS = 1_000;
/** Longer than a replica takes to follow the leader again. */
const RECOVERY_MS = 6_000;
const BOUND_MS = 2_000;
/** A write's time is in whole milliseconds. */
const ROUNDING_MS = 1;
const DATACENTERS = { "us-east-1": ["a1", "a2", "a3"], "eu-west-1": ["b1"], "ap-south-1": ["c1", "c2"] };

interface Write {
  readonly value: number;
  readonly startedAtMs: number;
  readonly acknowledgedAtMs: number;
  readonly versionstamp: string;
}

interface Replica {
  readonly id: DatacenterId;
  readonly region: Region;
  readonly ownDelayMs: number;
  readonly kv: Kv;
  oldest: number;
  newest: number;
}

interface Lag {
  readonly fault: InjectedFault;
  readonly replicas: readonly Replica[];
  readonly delayMs: number;
}

class DrawnRun {
  readonly #cluster: SimCluster;
  readonly #random: Prng;
  readonly #runner: FaultRunner;
  readonly #replicas: readonly Replica[];
  #writer: Kv;
  #primary: Region;
  #writes: Write[] = [];
  #lags: Lag[] = [];
  #count = 0;

  constructor(cluster: SimCluster, random: Prng) {
    this.#cluster = cluster;
    this.#random = random;
    this.#runner = new FaultRunner(cluster);
    this.#primary = cluster.topology.primaryRegion;
    this.#writer = this.#connect(this.#primary);
    this.#replicas = cluster.topology.regions.flatMap(({ region, datacenters, replicationDelayMs: ownDelayMs = 0 }) =>
      datacenters.map((id) => ({ id, region, ownDelayMs, kv: this.#connect(region, id), oldest: 0, newest: 0 })),
    );
  }

  async run(): Promise<void> {
    const steps = {
      write: [8, () => this.#write()],
      wait: [4, () => this.#cluster.time.advance(drawOne(this.#random, [50, 700, 3_000, 9_000]))],
      lag: [5, () => this.#startLag()],
      end: [2, () => this.#endLag()],
      heal: [1, () => this.#healAll()],
      guarantees: [2, () => this.#checkGuarantees()],
      restart: [1, () => this.#replace("restart")],
      wipe: [1, () => this.#replace("wipe")],
      outage: [1, () => this.#outage()],
      planned: [1, () => this.#failOver()],
      forced: [1, () => this.#loseThePrimary()],
    } as const;
    const weighted = Object.entries(steps).flatMap(([name, [weight, run]]) =>
      Array.from({ length: weight }, () => ({ name, run })),
    );
    const names: string[] = [];
    for (let i = 0; i < STEPS; i++) {
      const { name, run } = drawOne(this.#random, weighted);
      names.push(name);
      await run();
      await Promise.all(this.#replicas.map((replica) => this.#checkRead(replica, names.join(" "))));
    }
    await this.#expectRecordedWrites();
  }

  async #write(paddingBytes = 0): Promise<void> {
    const [value, startedAtMs] = [++this.#count, this.#nowMs];
    const write = this.#writer.atomic().set(["value"], value).set(["writes", value], new Uint8Array(paddingBytes));
    const { versionstamp } = await write.commit().then((it) => (it.ok ? it : expect.unreachable()));
    this.#writes.push({ value, startedAtMs, acknowledgedAtMs: this.#nowMs, versionstamp });
  }

  async #startLag(): Promise<void> {
    const region = this.#drawReplicaRegion();
    const replicas = this.#random.float() < 0.3 ? [drawOne(this.#random, region)] : region;
    const lag = drawOne(this.#random, ["pause", "pause", "pause", 0, 400, 2_500, 8_000, 600_000] as const);
    const undelayed = replicas.filter((it) => this.#delayMsAt(it) === 0);
    this.#advanceBounds();
    const fault = this.#runner.inject({ kind: "lag", datacenters: replicas.map(({ id }) => id), lag });
    this.#lags.push({ fault, replicas, delayMs: lag === "pause" ? Infinity : lag });
    await fault.effect;
    for (const replica of undelayed.filter(({ id }) => this.#cluster.datacenter(id).status !== null)) {
      replica.oldest = this.#latest;
    }
  }

  async #endLag(): Promise<void> {
    if (this.#lags.length > 0) {
      const ended = drawOne(this.#random, this.#lags);
      this.#advanceBounds();
      await this.#runner.heal(ended.fault);
      this.#lags = this.#lags.filter((it) => it !== ended);
    }
  }

  async #healAll(): Promise<void> {
    this.#advanceBounds();
    expect(await this.#runner.healAll()).toEqual([]);
    this.#lags = [];
  }

  /** A wiped voter is left to other generators. */
  async #replace(kind: "restart" | "wipe"): Promise<void> {
    const replica = drawOne(this.#random, kind === "wipe" ? this.#drawReplicaRegion() : this.#replicas);
    await this.#cluster.time.advance(ARRIVAL_MS);
    await this.#cluster.inflict({
      kind,
      datacenters: [replica.id],
      ...(kind === "restart" && { stopFirst: true }),
    } as never);
    await this.#cluster.time.advance(RECOVERY_MS);
    replica.oldest = this.#latest;
    replica.newest = this.#latest;
  }

  /** A region misses a write and a change of its lag. */
  async #outage(): Promise<void> {
    const replicas = this.#drawReplicaRegion();
    const datacenters = replicas.map(({ id }) => id);
    await this.#cluster.inflict({ kind: "kill", datacenters });
    await this.#write();
    await (this.#random.float() < 0.6 ? this.#startLag() : this.#endLag());
    await this.#cluster.inflict({ kind: "restart", datacenters, stopFirst: false });
    await this.#cluster.time.advance(RECOVERY_MS);
    for (const replica of replicas) {
      replica.newest = this.#latest;
    }
  }

  async #failOver(): Promise<void> {
    const to = mustExist(this.#drawReplicaRegion()[0], "a replica").region;
    await this.#cluster.failOver({ to });
    await this.#changePrimary(to);
  }

  /** The writes that the other regions have received must survive, held or not, and those that they have not must be reported. */
  async #loseThePrimary(): Promise<void> {
    const { network, time } = this.#cluster;
    const to = mustExist(this.#drawReplicaRegion()[0], "a replica").region;
    // More than one batch of apply.
    for (let i = drawOne(this.#random, [0, 1, 40]); i > 0; i--) {
      await this.#write(60_000);
    }
    await time.advance(4 * ARRIVAL_MS);
    const received = this.#writes.length;
    for (const { region } of this.#replicas.filter((it) => it.region !== this.#primary)) {
      network.pauseShipping(region);
    }
    for (let i = this.#random.integer(0, 2); i > 0; i--) {
      await this.#write();
    }
    const datacenters = this.#replicas.flatMap(({ id, region }) => (region === this.#primary ? id : []));
    await this.#cluster.inflict({ kind: "kill", datacenters });
    network.change({ healAll: true });
    if (this.#random.float() < 0.5) {
      await this.#healAll();
    }
    const { lost } = await this.#cluster.failOver({ to, force: true, isPrimaryDown: this.#random.float() < 0.5 });
    const unshipped = this.#writes.splice(received).map(({ versionstamp }) => versionstamp);
    expect(lost?.versionstamps.map((it) => Buffer.from(it).toString("hex"))).toEqual(unshipped);
    await this.#cluster.inflict({ kind: "restart", datacenters, stopFirst: false });
    // A session whose write was lost has ended.
    this.#writer = this.#connect(to);
    await this.#changePrimary(to);
  }

  /** A failover shows all held writes. */
  async #changePrimary(to: Region): Promise<void> {
    this.#primary = to;
    await this.#cluster.time.advance(2 * RECOVERY_MS);
    for (const replica of this.#replicas) {
      replica.oldest = this.#latest;
      replica.newest = this.#latest;
    }
    await this.#expectRecordedWrites();
  }

  async #checkRead(replica: Replica, steps: string): Promise<void> {
    this.#advanceBounds();
    const { id, kv, oldest } = replica;
    const startedAtMs = this.#nowMs;
    const { value, provenance } = await kv.get<number>(["value"], { consistency: "eventual" });
    this.#advanceBounds();
    const shown = value ?? 0;
    const subject = `${id} with a delay of ${this.#delayMsAt(replica)} ms, after ${steps}`;
    expect(provenance.datacenter, subject).toBe(id);
    expect(shown, subject).toBeGreaterThanOrEqual(oldest);
    expect(shown, subject).toBeLessThanOrEqual(replica.newest);
    const missed = this.#writes.find((it) => it.value > shown);
    expect(provenance.ageMs ?? Infinity, subject).toBeGreaterThanOrEqual(
      startedAtMs - (missed?.acknowledgedAtMs ?? Infinity),
    );
    replica.oldest = Math.max(replica.oldest, shown);
  }

  async #checkGuarantees(): Promise<void> {
    const { kv } = drawOne(this.#random, this.#replicas);
    const session = kv.session({ bookmark: this.#writer.bookmark });
    expect((await session.get(["value"], { consistency: "session" })).value ?? 0).toBe(this.#latest);
    const due = this.#latestWhere((it) => it.acknowledgedAtMs + BOUND_MS <= this.#nowMs);
    const bounded = await kv.get<number>(["value"], { consistency: { level: "bounded", maxStalenessMs: BOUND_MS } });
    expect(bounded.value ?? 0).toBeGreaterThanOrEqual(due);
    expect((await kv.get(["value"])).value ?? 0).toBe(this.#latest);
  }

  async #expectRecordedWrites(): Promise<void> {
    const entries = await Array.fromAsync(this.#writer.list({ prefix: ["writes"] }));
    expect(entries.map(({ key }) => key[1])).toEqual(this.#writes.map(({ value }) => value));
  }

  /** Each write is due at its time plus the current delay. Call it before that delay changes. */
  #advanceBounds(): void {
    for (const replica of this.#replicas) {
      const dueAtMs = this.#nowMs - this.#delayMsAt(replica);
      const mayShow = this.#latestWhere((it) => it.startedAtMs - ROUNDING_MS <= dueAtMs);
      const mustShow = this.#latestWhere((it) => it.acknowledgedAtMs + ARRIVAL_MS <= dueAtMs);
      replica.newest = Math.max(replica.newest, mayShow);
      replica.oldest = Math.max(replica.oldest, this.#cluster.datacenter(replica.id).status === null ? 0 : mustShow);
    }
  }

  #delayMsAt(replica: Replica): number {
    const latest = this.#lags.findLast(({ replicas }) => replicas.includes(replica));
    return replica.region === this.#primary ? 0 : (latest?.delayMs ?? replica.ownDelayMs);
  }

  #drawReplicaRegion(): readonly Replica[] {
    const { region } = drawOne(
      this.#random,
      this.#replicas.filter((it) => it.region !== this.#primary),
    );
    return this.#replicas.filter((it) => it.region === region);
  }

  #latestWhere(isWanted: (write: Write) => boolean): number {
    return this.#writes.findLast(isWanted)?.value ?? 0;
  }

  get #latest(): number {
    return this.#writes.at(-1)?.value ?? 0;
  }

  get #nowMs(): number {
    return this.#cluster.clock.nowMs();
  }

  #connect(region: Region, only?: DatacenterId): Kv {
    const submitter = this.#cluster.connect({ region, name: only ?? "writer", ...(only && { datacenters: [only] }) });
    return new Kv({ submitter, consistency: "strong", timeoutMs: 30_000 });
  }
}

test.for(seedsOf("KVORUM_LAG_SEEDS", "1..6"))("lag: drawn faults of seed %i", async (seed) => {
  const random = createPrng(seed, "drawn lags");
  const regions = Object.entries(DATACENTERS).map(([region, datacenters]) => ({
    region: parseRegion(region),
    datacenters,
    replicationDelayMs: drawOne(random, [0, 0, 0, 1_500]),
  }));
  const topology = createTopology({ name: "drawn", primaryRegion: "us-east-1", regions }, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed });
  await new DrawnRun(cluster, random).run();
});

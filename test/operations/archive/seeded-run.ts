// Draws a sequence of writes, restores, drills, wipes, failovers and faults, and checks the archive against the writer's own record:
//
// - each restore equals what that history held at that point, or is refused;
// - every point that an archiver or a listing reports as restorable restores, for as long as it is within the retention period;
// - an unrelated cluster changes nothing, and no archiver deletes from another's history.
import { listArchive, type ObjectStore } from "@kvorum/backup";
import { KvorumError, mustExist } from "@kvorum/base";
import type { StateRow } from "@kvorum/replica";
import { expect } from "vitest";
import {
  ArchiveWorld,
  RETENTION_MS,
  type RequestKind,
  type RunningArchiver,
  refuse,
  type TestCluster,
} from "./archive-world.ts";

const STEPS = 12;
/** A burst of large values during an outage makes a gap. */
const SETTINGS = { logKeptBytesMax: 65_536, checkpointIntervalMsMin: 0 };

interface Commit {
  readonly versionstamp: string;
  readonly sentAtMs: number;
  readonly acknowledgedAtMs: number;
  /** The whole state after it. */
  readonly values: string;
}

interface HistoryRecord {
  name: string;
  readonly cluster: TestCluster;
  readonly startedAtMs: number;
  endedAtMs: number;
  /** The commits of the current epoch's log, and of each earlier one with the time at which it was abandoned. */
  commits: Commit[];
  readonly abandoned: { readonly commits: readonly Commit[]; readonly forkAtMs: number; readonly untilMs: number }[];
}

/** @param counts how often each step and outcome occurred, which it adds to */
export async function runSeed(seed: number, counts: Map<string, number>): Promise<void> {
  using world = new ArchiveWorld(seed);
  const run = new SeededRun(world);
  await run.run().catch((cause: unknown) => {
    throw new Error(
      `seed ${seed} failed after ${run.steps.join(", ")}; replay: KVORUM_ARCHIVE_SEEDS=${seed}..${seed} npx vitest run archive-seeds`,
      { cause },
    );
  });
  for (const name of [...run.steps, ...run.outcomes]) {
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
}

class SeededRun {
  readonly steps: string[] = [];
  readonly outcomes: string[] = [];
  readonly #world: ArchiveWorld;
  readonly #records: HistoryRecord[] = [];
  readonly #archivers: RunningArchiver[] = [];
  #running: RunningArchiver[] = [];
  #writes = 0;

  constructor(world: ArchiveWorld) {
    this.#world = world;
  }

  get #live(): HistoryRecord {
    return mustExist(
      this.#records.find(({ endedAtMs }) => endedAtMs === Number.POSITIVE_INFINITY),
      "a live history",
    );
  }

  async run(): Promise<void> {
    const world = this.#world;
    await this.#create();
    await this.#startArchiver();
    const rare = Object.entries({
      idle: () => world.wait(this.#below(50_000)),
      burst: () => this.#burst(),
      storeFaults: () => this.#injectFaults(),
      secondArchiver: () => this.#running.length < 2 && this.#startArchiver(),
      failover: () => this.#failOver(),
      drill: () => this.#drill(),
      restore: () => this.#replace(false),
      wipe: () => this.#replace(true),
      lostObjects: () => this.#loseObjects(),
      stop: () => this.#stop(),
    });
    for (let i = 0; i < STEPS; i++) {
      const [name, step] = i % 2 === 0 ? (["write", () => this.#write(this.#live, 6)] as const) : this.#pick(rare);
      this.steps.push(name);
      await step();
      await this.#check();
    }
    await this.#stop();
    this.outcomes.push(
      ...this.#archivers.flatMap(({ events }) => events.map(({ kind }) => kind)),
      ...world.names("/merged/").map(() => "merged"),
    );
  }

  async #create(from?: { rows: readonly StateRow[]; values: string }): Promise<HistoryRecord> {
    const startedAtMs = this.#world.nowMs;
    const cluster = await this.#world.createCluster(from?.rows, SETTINGS);
    const commits = [{ versionstamp: "", sentAtMs: 0, acknowledgedAtMs: 0, values: from?.values ?? "" }];
    const record = { name: "", cluster, startedAtMs, endedAtMs: Number.POSITIVE_INFINITY, commits, abandoned: [] };
    await this.#write(record, from === undefined ? 1 : 0);
    record.name = cluster.history;
    this.#records.push(record);
    return record;
  }

  async #end(record: HistoryRecord): Promise<void> {
    await record.cluster.kill();
    record.endedAtMs = this.#world.nowMs;
  }

  async #write({ cluster, commits }: HistoryRecord, count: number, paddingBytes = 0): Promise<void> {
    for (let i = 0; i < count; i++) {
      const [key, sentAtMs] = [paddingBytes > 0 ? "k0" : `k${this.#below(8)}`, this.#world.nowMs];
      const value = `${key}=${this.#writes++}`;
      const versionstamp = await cluster.write(value, key, paddingBytes);
      const others = (commits.at(-1)?.values ?? "").split(" ").filter((one) => one !== "" && !one.startsWith(key));
      commits.push({
        versionstamp,
        sentAtMs,
        acknowledgedAtMs: this.#world.nowMs,
        values: [...others, value].sort().join(" "),
      });
      await this.#world.wait(2 + this.#below(paddingBytes > 0 ? 200 : 1_500));
    }
  }

  async #startArchiver(): Promise<void> {
    this.#world.intercept = () => {};
    const archiver = this.#world.archive(this.#live.cluster.nodes);
    this.#archivers.push(archiver);
    this.#running.push(archiver);
    await Promise.race([archiver.result, this.#world.wait(1_500)]);
  }

  #injectFaults(): void {
    const kinds = this.#pick<RequestKind[]>([["remove"], ["create"], ["list"], ["list", "get", "create", "remove"]]);
    const [share, untilMs] = [this.#pick([0.1, 0.4, 1]), this.#world.nowMs + this.#below(40_000)];
    this.#world.intercept = (kind) =>
      this.#world.nowMs < untilMs && kinds.includes(kind) && this.#world.random.float() < share && refuse();
  }

  /** The archivers crash, and miss some writes. */
  async #burst(): Promise<void> {
    for (const archiver of this.#running.splice(0)) {
      archiver.kill();
    }
    await this.#write(this.#live, 8, this.#pick([1, 30_000]));
    await this.#startArchiver();
  }

  async #stop(): Promise<void> {
    const results = await Promise.all(this.#running.splice(0).map((archiver) => archiver.stop()));
    if (results.includes(null)) {
      expect((await this.#world.restore(undefined, this.#live.name)).values).toBe(this.#live.commits.at(-1)?.values);
      this.outcomes.push("drained");
    }
    await this.#startArchiver();
  }

  async #failOver(): Promise<void> {
    const record = this.#live;
    const { cluster } = record;
    await cluster.sim.until(() => cluster.sim.isCaughtUp);
    const [shared, forkAtMs] = [[...record.commits], this.#world.nowMs];
    cluster.partition(true);
    await this.#write(record, this.#below(4));
    await cluster.failOver();
    record.abandoned.push({ commits: record.commits, forkAtMs, untilMs: this.#world.nowMs });
    record.commits = shared;
    cluster.partition(false);
    await cluster.secondary.start();
    await cluster.sim.until(() => new Set(cluster.sim.statuses.map(({ epoch }) => epoch)).size === 1);
  }

  async #restoreAny(): ReturnType<ArchiveWorld["restore"]> {
    const { history, from, to } = this.#pick((await listArchive(this.#world.store)).ranges);
    return await this.#world.restore(this.#pick([from, to]).versionstamp, history);
  }

  async #drill(): Promise<void> {
    const drill = await this.#create(await this.#restoreAny());
    const archiver = this.#world.archive(drill.cluster.nodes);
    await this.#write(drill, 3);
    await this.#write(this.#live, 2);
    archiver.kill();
    await this.#end(drill);
    expect(archiver.requests.filter(({ kind, name }) => isWrite(kind) && !name.includes(drill.name))).toEqual([]);
  }

  /** The hosts get a restore, perhaps after they came back empty. The archivers keep running. */
  async #replace(isWiped: boolean): Promise<void> {
    const restored = await this.#restoreAny();
    for (const from of isWiped ? [undefined, restored] : [restored]) {
      await this.#end(this.#live);
      const record = await this.#create(from);
      for (const archiver of this.#running) {
        archiver.nodes = record.cluster.nodes;
      }
      await this.#world.wait(4_000);
      expect(from === undefined ? this.#world.names(record.name) : []).toEqual([]);
    }
  }

  async #loseObjects(): Promise<void> {
    const world = this.#world;
    const [part, share] = [this.#pick(["/", "/bases/", "/log/", "/merged/", "/epochs/"]), this.#pick([0.3, 1])];
    world.intercept = () => {};
    world.lose(world.names(part).filter((name) => name.includes(this.#live.name) && world.random.float() < share));
    await this.#write(this.#live, 1);
    await world.wait(40_000);
    this.#live.cluster.reports.splice(0);
    expect((await world.restore(undefined, this.#live.name)).values).toBe(this.#live.commits.at(-1)?.values);
  }

  async #check(): Promise<void> {
    const world = this.#world;
    for (const record of this.#records) {
      const times = record.cluster.reports
        .map(({ restorableAtMs }) => restorableAtMs)
        .filter((atMs) => atMs > 0 && atMs >= world.nowMs - RETENTION_MS)
        // A discarded branch is restored by versionstamp, as below.
        .filter((atMs) => !record.abandoned.some(({ forkAtMs, untilMs }) => forkAtMs <= atMs && atMs <= untilMs));
      for (const atMs of new Set([...times.slice(0, 1), ...times.slice(-1)])) {
        await this.#expectRestored(atMs, record.name, world.store);
      }
    }
    const { history, isBranch, from, to } = this.#pick((await listArchive(world.store)).ranges);
    const bound = this.#pick([from, to]);
    await this.#expectRestored(
      isBranch || this.#below(2) === 0 ? bound.versionstamp : Date.parse(bound.time),
      history,
      world.store,
    );

    // Any target, slowly and beside the archivers, or from a copy with one damaged object.
    const copy = new Map(world.objects).set(this.#pick(world.names("")), Uint8Array.of(1));
    const store = this.#pick([world.openStore(() => world.wait(50)), world.openStore(() => {}, copy)]);
    const record = this.#pick(this.#records);
    const target = this.#pick([
      world.nowMs - this.#below(60_000),
      this.#pick(record.commits).versionstamp || undefined,
    ]);
    await this.#expectRestored(target, this.#pick([undefined, record.name]), store).catch((error: unknown) => {
      if (!(error instanceof KvorumError && ["invalid_argument", "data_corrupt"].includes(error.code))) {
        throw error;
      }
      this.outcomes.push(error.message.includes("could mean") ? "choice" : "refused");
    });
  }

  async #expectRestored(
    to: number | string | undefined,
    history: string | undefined,
    store: ObjectStore,
  ): Promise<void> {
    // An archiver that was killed right after recording its retention has left nothing that a target could mean.
    const archived = this.#records.filter(({ name }) =>
      this.#world.names(name).some((object) => !object.includes("/retention/")),
    );
    const restored = await this.#world.restore(to, history, store);
    const record = mustExist(
      this.#records.find(({ name }) => name === (history ?? restored.history)),
      "the history's record",
    );
    const logs = [...record.abandoned, { commits: record.commits, untilMs: record.endedAtMs }];
    if (typeof to === "number") {
      const existing = archived.filter(({ startedAtMs, endedAtMs }) => startedAtMs <= to && to <= endedAtMs);
      expect(existing.map(({ name }) => name).filter((name) => name === (history ?? name))).toEqual([restored.history]);
      // A commit that was in flight at that time may be included or not.
      const held = logs
        .filter(({ untilMs }) => to <= untilMs)
        .flatMap(({ commits }) =>
          commits.filter(({ sentAtMs }, i) => sentAtMs <= to && to < (commits[i + 1]?.acknowledgedAtMs ?? to + 1)),
        );
      expect(held.map(({ values }) => values)).toContain(restored.values);
    } else {
      const last = to ?? restored.versionstamp;
      const log = logs.find(
        ({ commits }, i) => i === logs.length - 1 || last.slice(0, 4) <= (commits.at(-1)?.versionstamp ?? ""),
      );
      expect(restored.values).toBe(log?.commits.findLast(({ versionstamp }) => versionstamp <= last)?.values);
      expect((to ?? history) === undefined ? archived.length : 1).toBe(1);
    }
    this.outcomes.push("restored");
  }

  #below(limit: number): number {
    return Math.floor(this.#world.random.float() * limit);
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)] as T;
  }
}

function isWrite(kind: RequestKind): boolean {
  return kind === "create" || kind === "remove";
}

// Production archivers, simulated clusters and one bucket in memory, on one virtual clock.
import {
  type ArchiveNode,
  Archiver,
  type ArchiverEvent,
  findTarget,
  type ObjectStore,
  parseTarget,
  replay,
} from "@kvorum/backup";
import { createLogIndex, createPrng, KvorumError, mustExist, type Prng } from "@kvorum/base";
import type { ArchivePosition } from "@kvorum/protocol";
import { type ReplicaSettings, restoreStores, type StateRow } from "@kvorum/replica";
import { SimCluster, type SimDatacenter, VirtualTime } from "@kvorum/sim-cluster";
import { createMemoryDisk, openMemoryStores } from "@kvorum/storage";
import { readState } from "@kvorum/transport";
import { learnersOf, topologyFrom, votersOf } from "@kvorum/wan";

export const NEVER = new AbortController().signal;
export const RETENTION_MS = 70_000;
const REQUEST_MS = 10;
const PAGE_NAMES = 10;
const TOPOLOGY = topologyFrom({
  name: "pair",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["a"] },
    { region: "europe-west3", datacenters: ["b"] },
  ],
});

export type RequestKind = "list" | "get" | "create" | "remove";
/** Runs before a request and, for a write, after it too. It may throw or wait. */
export type Interceptor = (kind: RequestKind, name: string) => unknown;

export function refuse(): never {
  throw new KvorumError("unreachable", "injected failure");
}

export class TestCluster {
  readonly sim: SimCluster;
  readonly nodes: readonly [ArchiveNode, ArchiveNode];
  readonly reports: ArchivePosition[] = [];
  primary: SimDatacenter;
  secondary: SimDatacenter;

  constructor(sim: SimCluster) {
    this.sim = sim;
    [this.primary, this.secondary] = [sim.datacenter("a"), sim.datacenter("b")];
    this.nodes = [this.#nodeOf(this.primary), this.#nodeOf(this.secondary)];
  }

  get history(): string {
    return `sim@${this.primary.replica?.readLog(0).history}`;
  }

  /** The value is recognizable in the raw rows of a state. @returns its versionstamp */
  async write(value: string, key = value, paddingBytes = 0): Promise<string> {
    using kv = await this.sim.openClient({ region: this.primary.region, name: "writer", timeoutMs: 30_000 });
    return (await kv.set([key], `<<${value}>>${" ".repeat(paddingBytes)}`)).versionstamp;
  }

  partition(partitioned: boolean): void {
    this.sim.network.change({ changes: [{ from: "us-east4", to: "europe-west3", bothWays: true, partitioned }] });
  }

  /** The old primary stays down. */
  async failOver(): Promise<void> {
    await this.primary.kill();
    await this.sim.failOver({ to: this.secondary.region, force: true, isPrimaryDown: true });
    [this.primary, this.secondary] = [this.secondary, this.primary];
  }

  async kill(): Promise<void> {
    await Promise.all(this.sim.datacenters.map((node) => node.kill()));
  }

  #nodeOf(node: SimDatacenter): ArchiveNode {
    return {
      readLog: async ({ fromIndex, archived }) => {
        const replica = node.replica ?? refuse();
        const page = replica.readLog(fromIndex);
        if (archived?.history === page.history) {
          replica.keepLogAfter(archived.index);
          this.reports.push(archived);
        }
        return { ...page, cluster: "sim" };
      },
      readState: () =>
        readState({
          cluster: "sim",
          datacenter: node.id,
          archives: ["elsewhere"],
          replica: node.replica ?? refuse(),
          state: (node.process ?? refuse()).stores.state,
        }),
    };
  }
}

export interface RunningArchiver {
  /** Assign to it to put other nodes at the archiver's addresses. */
  nodes: readonly ArchiveNode[];
  readonly events: ArchiverEvent[];
  readonly requests: { readonly kind: RequestKind; readonly name: string }[];
  readonly result: Promise<string | null>;
  stop(): Promise<string | null>;
  /** As SIGKILL: no further request arrives. */
  kill(): void;
}

export class ArchiveWorld {
  readonly objects = new Map<string, Uint8Array>();
  readonly random: Prng;
  readonly #time = new VirtualTime();
  /** For the archivers' requests. */
  intercept: Interceptor = () => {};
  /** Without faults or latency. */
  readonly store: ObjectStore = this.openStore(() => {});

  constructor(seed = 1) {
    this.random = createPrng(seed, "archive");
  }

  get nowMs(): number {
    return Math.floor(this.#time.clock.wallNow());
  }

  wait(durationMs: number): Promise<void> {
    return this.#time.advance(durationMs);
  }

  names(part: string): string[] {
    return [...this.objects.keys()].filter((name) => name.includes(part)).sort();
  }

  lose(names: readonly string[]): void {
    for (const name of names) {
      this.objects.delete(name);
    }
  }

  /** As in S3, a listing is sorted and is not a snapshot. */
  openStore(intercept: Interceptor, objects = this.objects): ObjectStore {
    return {
      location: "memory",
      destination: "memory",
      async *list() {
        for (let after: string | undefined = ""; after !== undefined;) {
          const start: string = after;
          await intercept("list", start);
          const page = [...objects.keys()]
            .filter((name) => name > start)
            .sort()
            .slice(0, PAGE_NAMES);
          yield* page;
          after = page[PAGE_NAMES - 1];
        }
      },
      async get(name) {
        await intercept("get", name);
        return objects.get(name) ?? null;
      },
      async create(name, bytes) {
        await intercept("create", name);
        objects.set(name, objects.get(name) ?? bytes);
        await intercept("create", name);
      },
      async remove(name) {
        await intercept("remove", name);
        objects.delete(name);
        await intercept("remove", name);
      },
    };
  }

  /** A new cluster, or a restore of the rows. All have the same name. */
  async createCluster(rows?: readonly StateRow[], settings: Partial<ReplicaSettings> = {}): Promise<TestCluster> {
    const seed = 1 + Math.floor(this.random.float() * 2 ** 30);
    const sim = new SimCluster({ topology: TOPOLOGY, seed, time: this.#time, settings });
    const members = sim.datacenters.map(({ id, region }) => ({ datacenter: id, region }));
    const configuration = { voters: votersOf(TOPOLOGY), outgoing: [], learners: learnersOf(TOPOLOGY), members };
    const restore = {
      startIndex: createLogIndex(Math.ceil(this.#time.clock.now()) * 1e7),
      atMs: this.nowMs,
      configuration,
    };
    for (const node of rows === undefined ? [] : sim.datacenters) {
      await this.#time.passing(
        node.withStores((stores) => restoreStores(stores, { restore, datacenter: node.id, chunks: [rows ?? []] })),
      );
    }
    await sim.start();
    await sim.until(() => sim.isCaughtUp && sim.statuses.every(({ appliedIndex }) => appliedIndex > 0));
    return new TestCluster(sim);
  }

  archive(
    nodes: readonly ArchiveNode[],
    /** A retention of null omits the option. */
    { retentionMs = RETENTION_MS as number | null, aheadMs = (): number => 0 } = {},
  ): RunningArchiver {
    const stop = new AbortController();
    let isKilled = false;
    const nodeAt = (i: number): ArchiveNode => (isKilled ? refuse() : mustExist(state.nodes[i], "a node"));
    const state: Pick<RunningArchiver, "nodes" | "events" | "requests"> = { nodes, events: [], requests: [] };
    const result = new Archiver({
      nodes: nodes.map((_, i) => ({
        readLog: (request) => nodeAt(i).readLog(request),
        readState: () => nodeAt(i).readState(),
      })),
      store: this.openStore(async (kind, name) => {
        await this.wait(REQUEST_MS);
        state.requests.push({ kind, name });
        await (isKilled ? refuse() : this.intercept(kind, name));
      }),
      clock: {
        nowMs: () => this.#time.clock.now(),
        wallMs: () => this.nowMs + aheadMs(),
        sleepUntil: (atMs, signal) => this.#time.sleepUntil(atMs, signal),
      },
      retentionMs: retentionMs ?? undefined,
      signal: stop.signal,
      onEvent: (event) => state.events.push(event),
    }).run();
    result.catch(() => undefined); // a test that expects a refusal awaits it
    return Object.assign(state, {
      result,
      stop: () => {
        stop.abort();
        return result;
      },
      kill: () => {
        isKilled = true;
        stop.abort();
      },
    });
  }

  /** @param to a time, a versionstamp or, by default, the newest point */
  async restore(to?: number | string, history?: string, store = this.store) {
    const target = parseTarget(typeof to === "number" ? new Date(to).toISOString() : to, 0);
    const found = await findTarget(store, { ...target, history });
    await using stores = openMemoryStores(createMemoryDisk({ random: createPrng(0) }));
    const point = await replay(store, found, { state: stores.state, signal: NEVER, onProgress: () => {} });
    const snapshot = stores.state.openSnapshot();
    const rows = snapshot.rows(null, Number.POSITIVE_INFINITY);
    snapshot.close();
    const values = rows
      .filter(({ table }) => table === "records")
      .map(({ value }) => /<<([\w=]+)>>/.exec(Buffer.from(value).toString("latin1"))?.[1]);
    return { ...point, history: found.range.history.name, rows, values: values.sort().join(" ") };
  }

  [Symbol.dispose](): void {
    this.#time.stop();
  }
}

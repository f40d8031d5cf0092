// The operator's backups and archive, and their restore onto the hosts of the cluster file. The archiver, its replay and the restore are
// production's; files and the bucket are in memory.
import { type ArchiveNode, Archiver, findTarget, parseTarget, replay } from "@kvorum/backup/archive";
import { createLogIndex, createPrng, KvorumError } from "@kvorum/base";
import { createStateMachine } from "@kvorum/kv";
import type { StateChunk } from "@kvorum/protocol";
import {
  CHAIN_START,
  chainChecksum,
  checksumOfRows,
  restoreStores,
  type StateRow,
  type StateStore,
} from "@kvorum/replica";
import type { SimDatacenter } from "@kvorum/sim-cluster";
import { createMemoryDisk, openMemoryStores } from "@kvorum/storage";
import { RECOVERY } from "../limits.ts";
import { CLUSTER_ID } from "./host-operator.ts";
import type { Hosts } from "./hosts.ts";
import type { ServiceChecker, Write } from "./service-checker.ts";

type ObjectStore = Parameters<typeof findTarget>[0];

interface Copy {
  readonly rows: readonly StateRow[];
  /** The acknowledged writes that it must contain. */
  readonly writes: readonly Write[];
}

interface RunningArchive {
  readonly kind: "archive";
  readonly store: ObjectStore;
  readonly stop: AbortController;
  /** Whether the archiver has confirmed that it has every acknowledged commit. */
  readonly isComplete: Promise<boolean>;
}

export class SavedCopies {
  readonly #hosts: Hosts;
  readonly #service: ServiceChecker;
  #latest: { readonly kind: "none" } | ({ readonly kind: "backup" } & Copy) | RunningArchive = { kind: "none" };
  #restores = 0;

  constructor(hosts: Hosts, service: ServiceChecker) {
    this.#hosts = hosts;
    this.#service = service;
  }

  /** `kvorum backup --datacenter`. @returns whether the node had a state to save */
  backUp(host: SimDatacenter | undefined): boolean {
    const state = host && this.#findState(host);
    if (host === undefined || state === undefined) {
      return false;
    }
    this.stopArchiver();
    this.#latest = { kind: "backup", rows: rowsOf(state), writes: this.#service.heldBy(host) };
    return true;
  }

  /** `kvorum archive run`, with the present cluster file and an empty bucket. */
  startArchiver(): void {
    const store = createMemoryBucket();
    const stop = new AbortController();
    const nodes = [...this.#hosts.listed.values()].map((host) => this.#archiveNodeOf(host));
    const { clock } = this.#hosts.cluster;
    const archiver = new Archiver({ nodes, store, clock, signal: stop.signal, onEvent: () => undefined });
    this.stopArchiver();
    this.#latest = {
      kind: "archive",
      store,
      stop,
      isComplete: archiver.run().then((problem) => problem === null, ignoreRefusal),
    };
  }

  stopArchiver(): void {
    if (this.#latest.kind === "archive") {
      this.#latest.stop.abort();
    }
  }

  /** The runbook's restore of the latest copy, onto every host of the cluster file that is not lost. @returns its kind; null without one */
  async restore(): Promise<"backup" | "archive" | null> {
    const latest = this.#latest;
    const copy = latest.kind === "archive" ? await this.#readArchive(latest) : latest;
    const hosts = this.#hosts;
    if (
      latest.kind === "none" ||
      copy === null ||
      !("rows" in copy) ||
      [...hosts.listed.values()].every(({ isLost }) => isLost)
    ) {
      return null;
    }
    this.#latest = { kind: "backup", ...copy };
    await Promise.all([...hosts.listed.values()].filter(({ isLost }) => isLost).map(({ name }) => hosts.retire(name)));
    const restore = {
      startIndex: createLogIndex(RECOVERY.restoreIndex * ++this.#restores),
      atMs: Math.round(hosts.cluster.clock.wallMs()),
      configuration: hosts.configuration,
    };
    this.#service.restored(restore.startIndex, copy.writes);
    await hosts.restart([...hosts.listed.values()], async (host) => {
      await host.wipe();
      await host.withStores((stores) => restoreStores(stores, { restore, datacenter: host.name, chunks: [copy.rows] }));
    });
    hosts.disturbedAtMs = hosts.nowMs;
    return latest.kind;
  }

  /** Null if the archive has no restorable point. */
  async #readArchive({ store, stop, isComplete }: RunningArchive): Promise<Copy | null> {
    const owed = this.#service.undisputed;
    stop.abort();
    const writes = (await isComplete) ? owed : [];
    const found = await findTarget(store, parseTarget(undefined, 0)).catch(ignoreRefusal);
    if (found === false) {
      return null;
    }
    await using stores = openMemoryStores(createMemoryDisk({ random: createPrng(0) }));
    await replay(store, found, {
      state: stores.state,
      signal: new AbortController().signal,
      onProgress: () => undefined,
    });
    return { rows: rowsOf(stores.state), writes };
  }

  #archiveNodeOf(host: SimDatacenter): ArchiveNode {
    const unreachable = (): KvorumError => new KvorumError("unreachable", `${host.name} does not answer`);
    const findState = (): StateStore | undefined => this.#findState(host);
    return {
      readLog: async ({ fromIndex, archived }) => {
        if (host.replica === null || this.#hosts.isolated.has(host)) {
          throw unreachable();
        }
        const page = host.replica.readLog(fromIndex);
        if (archived?.history === page.history) {
          host.replica.keepLogAfter(archived.index);
        }
        return { ...page, cluster: CLUSTER_ID };
      },
      async *readState(): AsyncGenerator<StateChunk> {
        const state = findState();
        if (state === undefined) {
          throw unreachable();
        }
        const { applied, lastEntry } = state.read(createStateMachine);
        const { term, leaderTimeMs } = lastEntry;
        const rows = rowsOf(state);
        const position = {
          cluster: CLUSTER_ID,
          datacenter: host.name,
          ...applied,
          term,
          leaderTimeMs,
          rows: rows.length,
          archives: [],
        };
        const checksum = checksumOfRows(rows);
        yield { position, rows, checksum, chainedChecksum: chainChecksum(CHAIN_START, checksum), isLast: true };
      },
    };
  }

  /** Undefined if the node does not answer, or refuses a backup. */
  #findState(host: SimDatacenter): StateStore | undefined {
    const { status } = host;
    const isReadable = status !== null && status.appliedIndex > 0 && (status.diverged?.index ?? 0) === 0;
    if (!isReadable || this.#hosts.isolated.has(host)) {
      return undefined;
    }
    while (host.replica?.applyHeldEntries()) {
      // A node yields between the batches, which takes no virtual time.
    }
    return host.process?.stores.state;
  }
}

function rowsOf(state: StateStore): readonly StateRow[] {
  const snapshot = state.openSnapshot();
  const rows = snapshot.rows(null, Number.POSITIVE_INFINITY);
  snapshot.close();
  return rows;
}

/** A command may be refused; anything else is a bug. */
function ignoreRefusal(error: unknown): false {
  if (["internal", "invariant_broken"].includes(KvorumError.from(error).code)) {
    throw error;
  }
  return false;
}

function createMemoryBucket(): ObjectStore {
  const objects = new Map<string, Uint8Array>();
  return {
    location: "memory",
    destination: "memory",
    async *list() {
      yield* [...objects.keys()].sort();
    },
    get: async (name) => objects.get(name) ?? null,
    create: async (name, bytes) => void objects.set(name, bytes),
    remove: async (name) => void objects.delete(name),
  };
}

// The production state machine with a snapshot at every log position. Snapshots share structure, so keeping them is cheap.
import { createEpoch, createLogIndex, createTerm, createWallMs, type Epoch, joinParts, mustExist } from "@kvorum/base";
import {
  type Bookmark,
  type Command,
  type CommandResult,
  createStateMachine,
  encodeCommand,
  encodePayload,
  type StateMachine,
  type StateReader,
  type StateTable,
  type StateWriter,
  type WrittenKey,
} from "@kvorum/kv";
import { OrderedTree } from "@kvorum/storage/ordered-tree";
import { keyId } from "./footprint.ts";
import { SnapshotCache } from "./snapshot-cache.ts";

type Tables = Record<StateTable, OrderedTree>;

export interface Snapshot extends StateReader, Bookmark {
  readonly tables: Readonly<Tables>;
  readonly atMs: number;
  /** Infinity if nothing is scheduled. */
  readonly sweepDueAtMs: number;
  /** What the entry at this position changed. */
  readonly written: readonly (WrittenKey & { readonly id: string })[];
  /** Null at the start of an epoch. */
  readonly applied: { readonly command: Command; readonly result: CommandResult } | null;
}

const { empty } = OrderedTree;
const EMPTY: Tables = { records: empty, databases: empty, queue: empty, timers: empty, dedup: empty, meta: empty };
const ORIGIN: Snapshot = {
  ...accessTo(EMPTY),
  tables: EMPTY,
  epoch: createEpoch(0),
  index: createLogIndex(0),
  atMs: 0,
  sweepDueAtMs: Number.POSITIVE_INFINITY,
  written: [],
  applied: null,
};

export class Log {
  /** Invariant: snapshots[i].index === i. */
  readonly snapshots: Snapshot[];
  readonly #cache: SnapshotCache<Snapshot>;
  /** At the newest snapshot. Undefined until a command is not in the cache. */
  #machine: StateMachine | undefined;

  /** @param prefix the snapshots of a log to continue */
  constructor(prefix: readonly Snapshot[] = [ORIGIN], cache = new SnapshotCache<Snapshot>()) {
    this.snapshots = [...prefix];
    this.#cache = cache;
  }

  get newest(): Snapshot {
    return this.at(this.snapshots.length - 1);
  }

  at(index: number): Snapshot {
    return mustExist(this.snapshots[index], "a snapshot of the log");
  }

  /** Whether a failover has discarded that position. */
  isLost({ epoch, index }: Bookmark): boolean {
    return epoch < this.newest.epoch && this.snapshots[index]?.epoch !== epoch;
  }

  append(command: Command, nowMs: number): CommandResult {
    const parent = this.newest;
    const bytes = encodeCommand(command);
    const cached = this.#cache.find(parent, bytes, nowMs);
    if (cached === undefined) {
      this.#apply({ command, bytes }, parent.epoch, nowMs);
      this.#cache.add(parent, bytes, this.newest);
    } else {
      this.snapshots.push(cached);
      this.#machine = undefined;
    }
    return mustExist(this.newest.applied?.result, "the result of a command");
  }

  /** Discards everything after `forkIndex` and starts a new epoch. */
  failOver(forkIndex: number, nowMs: number): void {
    const epoch = createEpoch(this.newest.epoch + 1);
    this.snapshots.length = forkIndex + 1;
    this.#machine = undefined;
    this.#apply(null, epoch, nowMs);
  }

  #apply(input: { readonly command: Command; readonly bytes: Uint8Array } | null, epoch: Epoch, atMs: number): void {
    this.#machine ??= createStateMachine(this.newest);
    const tables = { ...this.newest.tables };
    const access = accessTo(tables);
    const index = createLogIndex(this.snapshots.length);
    const staged = this.#machine.stage(access, [
      {
        epoch,
        index,
        term: createTerm(epoch + 1),
        leaderTimeMs: createWallMs(atMs),
        kind: input === null ? "noop" : "commands",
        payload: input === null ? new Uint8Array() : encodePayload([input.bytes]),
      },
    ]);
    staged.commit();
    const entry = mustExist(staged.entries[0], "an applied entry");
    const result = entry.commands[0]?.result;
    const written = entry.writtenKeys.map(({ database, key }) => ({ database, key, id: keyId(database, key) }));
    const applied = input && result ? { command: input.command, result } : null;
    const sweepDueAtMs = this.#machine.sweepDueAtMs ?? Number.POSITIVE_INFINITY;
    const { get, range } = access;
    this.snapshots.push({ get, range, tables, epoch, index, atMs, sweepDueAtMs, written, applied });
  }
}

function accessTo(tables: Tables): StateWriter {
  return {
    get: (table, key) => tables[table].get(key),
    range: (table, bounds) => tables[table].range(bounds),
    put: (table, key, value) => {
      tables[table] = tables[table].with(key, joinParts(value));
    },
    remove: (table, key) => {
      tables[table] = tables[table].without(key);
    },
  };
}

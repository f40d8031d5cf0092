// The fast log of a memory disk, for scenarios and `:memory:`. It shares the entries instead of encoding them
// (docs/internals/simulate.md#speed). As in log-file/log-store.ts, an append resolves when its flush completes, and until
// then reads see neither the new entries nor those that they replace.
import { assert, createLogIndex, createTerm, type LogIndex, type Term } from "@kvorum/base";
import type { Entry, HardState, LogBase } from "@kvorum/raft";
import type { LineageRecord, LogAppend, LogStore } from "@kvorum/replica";
import { checkAppend, checkCompaction, checkPromises, replacedFrom } from "../check-append.ts";
import type { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { MEMORY_RECORD_BYTES } from "../limits.ts";
import { StoreStatus } from "../store-status.ts";
import type { DiskSession } from "./disk.ts";
import type { LogDrop, LogFile } from "./log-file.ts";

export class MemoryLogStore implements LogStore {
  readonly #file: LogFile;
  readonly #session: DiskSession;
  readonly #capacity: DirectoryCapacity | undefined;
  readonly #status = new StoreStatus("memory log store");
  /** The last entry that reads see. Invariant: no later than the file's; earlier while an append replaces the rest. */
  #lastIndex: number;
  #appendInFlight: Promise<void> | undefined;
  #dropInFlight: Promise<void> | undefined;
  #closing: Promise<void> | undefined;

  constructor(file: LogFile, session: DiskSession, capacity: DirectoryCapacity | undefined) {
    this.#capacity = capacity;
    this.#file = file;
    this.#session = session;
    this.#lastIndex = file.lastIndex;
  }

  get hardState(): HardState {
    return this.#file.hardState;
  }

  get lineage(): LineageRecord {
    return this.#file.lineage;
  }

  get base(): LogBase {
    return this.#file.base;
  }

  get firstIndex(): LogIndex {
    return createLogIndex(this.#file.base.index + 1);
  }

  get lastIndex(): LogIndex {
    return createLogIndex(this.#lastIndex);
  }

  get sizeBytes(): number {
    return this.#file.sizeBytes;
  }

  termAt(index: LogIndex): Term | undefined {
    const { base } = this.#file;
    if (index === base.index) {
      return createTerm(base.term);
    }
    return index <= this.#lastIndex ? this.#file.entryAt(index)?.term : undefined;
  }

  entryAt(index: LogIndex): Entry | undefined {
    this.#assertUsable();
    return index <= this.#lastIndex ? this.#file.entryAt(index) : undefined;
  }

  slice(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    this.#assertUsable();
    const end = Math.min(to, this.#lastIndex);
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index: number = from; index <= end; index++) {
      const entry = this.#file.entryAt(index);
      bytes += entry?.frame.length ?? 0;
      if (entry === undefined || (entries.length > 0 && bytes > bytesMax)) {
        break;
      }
      entries.push(entry);
    }
    return entries;
  }

  async append(append: LogAppend): Promise<void> {
    this.#assertUsable();
    assert(this.#appendInFlight === undefined, "at most one append is outstanding");
    checkAppend(this, append);
    checkPromises(this, append);
    this.#appendInFlight = this.#persist(append);
    try {
      await this.#appendInFlight;
    } finally {
      this.#appendInFlight = undefined;
    }
  }

  async compact(through: LogIndex): Promise<void> {
    this.#assertUsable();
    checkCompaction(this, through);
    if (through > this.base.index) {
      await this.#drop({ kind: "compact", through });
    }
  }

  async reset(base: LogBase, change: Parameters<LogStore["reset"]>[1]): Promise<void> {
    this.#assertUsable();
    assert(this.#appendInFlight === undefined, "a log is not reset while an append is outstanding");
    checkPromises(this, change);
    await this.#drop({ kind: "reset", base, change });
    this.#lastIndex = this.#file.lastIndex;
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeOnce();
    return this.#closing;
  }

  async #persist(append: LogAppend): Promise<void> {
    this.#lastIndex = Math.min(this.#lastIndex, (replacedFrom(append) ?? Number.MAX_SAFE_INTEGER) - 1);
    const bytes = append.entries.reduce((sum, { frame }) => sum + frame.length, MEMORY_RECORD_BYTES);
    const fits = (): boolean => bytes <= this.#session.volume.space().freeBytes;
    if (this.#capacity !== undefined && !fits()) {
      await this.#capacity.repeat(bytes, fits);
      this.#session.assertAlive();
    }
    this.#capacity?.wrote(bytes);
    this.#file.write(append);
    await new Promise<void>((resolve) => {
      this.#session.flush(() => {
        this.#file.flush();
        this.#lastIndex = this.#file.lastIndex;
        resolve();
      }, bytes);
    });
  }

  async #drop(drop: LogDrop): Promise<void> {
    this.#file.beginDrop(drop);
    this.#dropInFlight = new Promise<void>((resolve) => {
      this.#session.flush(() => {
        this.#file.finishDrop();
        resolve();
      });
    });
    await this.#dropInFlight;
    this.#dropInFlight = undefined;
  }

  #assertUsable(): void {
    this.#session.assertAlive();
    this.#status.assertUsable();
  }

  async #closeOnce(): Promise<void> {
    await Promise.allSettled([this.#appendInFlight, this.#dropInFlight]); // their callers get their errors
    this.#status.close();
  }
}

// An in-memory disk for the simulator and tests. It outlives its stores, flushes asynchronously, and loses unflushed
// data in a crash, which models a power failure. It has a capacity. A completed flush is always durable.
// Its log is either a list of entries (log-file.ts) or the files of the production log (log-directory.ts).
import { assert, KvorumError, type Prng } from "@kvorum/base";
import type { DiskSpace, Volume } from "../disk/volume.ts";
import { MEMORY_BALLAST_BYTES, MEMORY_MARGIN_BYTES } from "../limits.ts";
import { BranchFile, type SavedBranch } from "./branch-file.ts";
import { type LogDirectoryEvent, MemoryLogDirectory } from "./log-directory.ts";
import { LogFile } from "./log-file.ts";
import { StateFile, sizeBytesOf } from "./state-file.ts";

/**
 * The capacity of a memory disk. Margin and ballast are scaled down to the few kilobytes per second that a simulation writes.
 */
class MemoryVolume implements Volume {
  readonly name = "a memory disk";
  readonly #storedBytes: () => number;
  #capacityBytes = Number.POSITIVE_INFINITY;
  #ballastBytes = 0;

  constructor(storedBytes: () => number) {
    this.#storedBytes = storedBytes;
  }

  /** Simulates another program filling the disk until this much is free; null makes the capacity unlimited again. */
  setFreeBytes(freeBytes: number | null): void {
    this.#capacityBytes = this.#usedBytes + (freeBytes ?? Number.POSITIVE_INFINITY);
  }

  space(): DiskSpace {
    return { freeBytes: Math.max(0, this.#capacityBytes - this.#usedBytes), marginBytes: MEMORY_MARGIN_BYTES };
  }

  fillBallast(): boolean {
    this.#ballastBytes = Math.min(MEMORY_BALLAST_BYTES, this.#ballastBytes + this.space().freeBytes);
    return this.#ballastBytes === MEMORY_BALLAST_BYTES;
  }

  releaseBallast(bytes: number): boolean {
    const hasEnough = bytes <= this.#ballastBytes;
    this.#ballastBytes -= hasEnough ? bytes : 0;
    return hasEnough;
  }

  get #usedBytes(): number {
    return this.#storedBytes() + this.#ballastBytes;
  }
}

export interface MemoryDiskOptions {
  /** Decides how much of an in-flight flush survives a crash. */
  readonly random: Prng;
  /** Calls `done` once a flush that begins now is complete: later, or never. By default in a microtask. */
  readonly completeFlush?: (done: () => void, logBytes: number) => void;
  readonly onLogEvent?: ((event: LogDirectoryEvent) => void) | undefined;
}

/** One process's use of the disk, from opening its stores to closing them or crashing. */
export interface DiskSession {
  readonly volume: MemoryVolume;
  /** @throws KvorumError closed — the disk crashed under this process */
  assertAlive(): void;
  /** Calls back when a flush that begins now is complete; never after a crash. */
  flush(done: () => void, logBytes?: number): void;
  end(): void;
}

/** The contents of a disk at one instant. It can be restored any number of times. */
export interface DiskImage {
  readonly log: LogFile;
  readonly state: StateFile;
  readonly branches: readonly SavedBranch[];
  readonly history: Uint8Array | null;
}

export class MemoryDisk {
  readonly volume: MemoryVolume = new MemoryVolume(
    () => this.#log.sizeBytes + this.#logDirectory.sizeBytes + sizeBytesOf(this.#state.current),
  );
  readonly #random: Prng;
  readonly #completeFlush: (done: () => void, logBytes: number) => void;
  readonly #onLogEvent: MemoryDiskOptions["onLogEvent"];
  #logDirectory: MemoryLogDirectory;
  #log = new LogFile();
  #state = new StateFile();
  #branches = new BranchFile();
  #session: DiskSession | undefined;
  /** The history record. Saving it takes no time. */
  history: Uint8Array | null = null;

  constructor(options: MemoryDiskOptions) {
    this.#random = options.random;
    this.#completeFlush = options.completeFlush ?? ((complete) => void Promise.resolve().then(complete));
    this.#onLogEvent = options.onLogEvent;
    this.#logDirectory = new MemoryLogDirectory(this.#onLogEvent);
  }

  get log(): LogFile {
    return this.#log;
  }

  get logDirectory(): MemoryLogDirectory {
    return this.#logDirectory;
  }

  get state(): StateFile {
    return this.#state;
  }

  get branches(): BranchFile {
    return this.#branches;
  }

  /** Simulates a power failure. Promises of stores opened earlier never settle, and using them throws `closed`. */
  crash(): void {
    this.#session = undefined;
    this.#log.crash(this.#random);
    this.#logDirectory.crash(this.#random);
    this.#state.crash(() => this.#random.integer(0, 1) === 1);
    this.#branches.crash(this.#random);
  }

  /** Simulates a power failure, and replaces the disk with an empty one. */
  wipe(): void {
    this.#session = undefined;
    this.#log = new LogFile();
    this.#logDirectory = new MemoryLogDirectory(this.#onLogEvent);
    this.#state = new StateFile();
    this.#branches = new BranchFile();
    this.history = null;
  }

  /** Takes a snapshot of what is flushed, as a hypervisor does. Precondition: the disk has the fast log. */
  takeImage(): DiskImage {
    assert(this.#logDirectory.sizeBytes === 0, "only a disk with the fast log can be copied");
    return {
      log: this.#log.copy(),
      state: this.#state.copy(),
      branches: [...this.#branches.saved.values()],
      history: this.history,
    };
  }

  /** Simulates a power failure, and replaces the contents with an image of this disk or of another. */
  restoreImage({ log, state, branches, history }: DiskImage): void {
    this.wipe();
    this.#log = log.copy();
    this.#state = state.copy();
    this.history = history;
    for (const branch of branches) {
      this.#branches.beginSave(branch)();
    }
  }

  /** Begins a process's use of the disk; only one at a time. */
  beginSession(): DiskSession {
    assert(this.#session === undefined, "a disk has one process at a time: close its stores or crash it first");
    const session: DiskSession = {
      volume: this.volume,
      assertAlive: () => {
        if (this.#session !== session) {
          throw new KvorumError("closed", "the disk crashed, or its stores were closed: what was opened on it is dead");
        }
      },
      flush: (done, logBytes = 0) => {
        this.#completeFlush(() => {
          if (this.#session === session) {
            done();
          }
        }, logBytes);
      },
      end: () => {
        session.assertAlive();
        this.#session = undefined;
      },
    };
    this.#session = session;
    return session;
  }
}

/** A new, empty disk. */
export function createMemoryDisk(options: MemoryDiskOptions): MemoryDisk {
  return new MemoryDisk(options);
}

// The applied state in LMDB: three trees in one environment (state-environment.ts), written synchronously, and a
// flushed checkpoint that survives power failure (state-folders.ts).
//
// Reads share LMDB's read transaction for the current event loop iteration, which only this store's commits renew.
// `read` and `transact` are synchronous and never nest, so each `read` sees one snapshot.

import { closeSync, fdatasyncSync, openSync } from "node:fs";
import { join } from "node:path";
import { assert, type KvorumError } from "@kvorum/base";
import type { StateReader, StateTable, StateWriter } from "@kvorum/kv";
import { isOutOfSpace, outOfSpace, type StateInstall, type StateSnapshot, type StateStore } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { diskErrorFrom, isRefusedWrite } from "../disk/disk-error.ts";
import type { FolderCapacity } from "../disk/folder-capacity.ts";
import { JOINED_MS_MAX, NEW_ENVIRONMENT_BYTES } from "../limits.ts";
import { assertStateKey, assertSynchronous, StateGuard } from "../state-guard.ts";
import { StoreStatus } from "../store-status.ts";
import { StateEnvironment } from "./state-environment.ts";
import type { StateFolders } from "./state-folders.ts";
import { LmdbStateInstall } from "./state-install.ts";
import { LmdbStateSnapshot } from "./state-snapshot.ts";

/**
 * A state that did not fit is refetched once this multiple of its size is free: the state, its checkpoint, and
 * headroom.
 */
const RETRY_SPACE_FACTOR = 3;

export class LmdbStateStore implements StateStore {
  readonly capacity: FolderCapacity;
  readonly #folders: StateFolders;
  readonly #status: StoreStatus;
  readonly #writer: StateWriter;
  readonly #guard = new StateGuard();
  #environment: StateEnvironment;
  #install: LmdbStateInstall | undefined;
  #isCheckpointing = false;
  /** Runs while transactions wait for their commit (joined-commits.ts). */
  #commitTimer: NodeJS.Timeout | undefined;
  /** Serializes changes to state.json: a checkpoint of the old state must not follow the install of a new one. */
  #folderWork: Promise<void> = Promise.resolve();
  /** The states that were in use before, which open snapshots may still read. */
  readonly #retired = new Set<StateEnvironment>();
  #closing: Promise<void> | undefined;

  private constructor(folders: StateFolders, environment: StateEnvironment, capacity: FolderCapacity) {
    this.capacity = capacity;
    this.#folders = folders;
    this.#environment = environment;
    this.#status = new StoreStatus(`state store of ${folders.stateDirectory}`);
    this.#writer = {
      get: (table, key) => {
        this.#guard.assertReading();
        assertStateKey(key);
        return this.#environment.get(table, key);
      },
      range: (table, bounds) => {
        this.#guard.assertReading();
        return this.#environment.range(table, bounds);
      },
      put: (table, key, value) => this.#change(key, () => this.#environment.put(table, key, value)),
      remove: (table, key) => this.#change(key, () => this.#environment.remove(table, key)),
    };
  }

  /**
   * @throws KvorumError data_corrupt — the file is damaged
   * @throws KvorumError disk_full, disk_failed — the operating system refused
   */
  static async open(folders: StateFolders, capacity: FolderCapacity): Promise<LmdbStateStore> {
    try {
      return new LmdbStateStore(folders, await StateEnvironment.open(folders.stateDirectory, capacity), capacity);
    } catch (error) {
      throw diskErrorFrom(error, { attempt: "open the state", directory: folders.stateDirectory });
    }
  }

  get rowsEstimated(): number {
    this.#status.assertUsable();
    this.#commit();
    return this.#environment.countAllRows();
  }

  countRows(table: StateTable): number {
    this.#guard.assertReading();
    return this.#environment.countRows(table);
  }

  read<T>(work: (reader: StateReader) => T): T {
    this.#status.assertUsable();
    return this.#guard.run("reading", () => {
      if (!this.#environment.isHeld) {
        this.#commit();
      }
      return this.#environment.isHeld ? this.#transact(work) : assertSynchronous(work(this.#writer));
    });
  }

  transact<T>(work: (writer: StateWriter) => T): T {
    this.#status.assertUsable();
    return this.#guard.run("writing", () => this.#transact(work));
  }

  async checkpoint(): Promise<void> {
    this.#status.assertUsable();
    assert(!this.#isCheckpointing, "one checkpoint at a time");
    this.#isCheckpointing = true;
    try {
      await this.#inTurn(() => this.#takeCheckpoint());
    } catch (error) {
      throw this.#fail(error, "checkpoint the state");
    } finally {
      this.#isCheckpointing = false;
    }
  }

  openSnapshot(): StateSnapshot {
    this.#status.assertUsable();
    return this.#guard.run("reading", () => {
      this.#commit();
      if (this.#environment.isHeld) {
        throw outOfSpace(`open a snapshot of ${this.#environment.directory}: no room for its last changes`);
      }
      return new LmdbStateSnapshot(this.#environment, this.#guard);
    });
  }

  async beginInstall(): Promise<StateInstall> {
    this.#status.assertUsable();
    assert(this.#install === undefined, "one state is received at a time");
    const install = new LmdbStateInstall({
      open: async () => {
        await this.capacity.untilFits(2 * NEW_ENVIRONMENT_BYTES);
        return await StateEnvironment.open(await this.#folders.create("state"), this.capacity);
      },
      checkSpace: (environment) => this.#checkSpaceToReceive(environment),
      takeIn: (environment) => this.#inTurn(() => this.#takeIn(environment)),
      discard: (environment) => this.#discard(environment),
      fail: (error, attempt) => this.#fail(error, attempt),
      onEnd: () => {
        this.#install = undefined;
      },
    });
    this.#install = install;
    await install.begin();
    return install;
  }

  /** Flushes what is committed, for a process that is exiting. @throws if the store has failed or the flush does */
  flushSync(): void {
    this.#status.assertUsable();
    const file = openSync(join(this.#environment.directory, "data.mdb"), "r+");
    try {
      fdatasyncSync(file);
    } finally {
      closeSync(file);
    }
  }

  close(): Promise<void> {
    this.#closing ??= this.#closeOnce();
    return this.#closing;
  }

  async #takeCheckpoint(): Promise<void> {
    const previous = this.#folders.checkpointDirectory;
    this.#commit();
    await this.#putCopyInPlace(this.#environment, {});
    if (previous !== undefined) {
      await this.#folders.remove(previous);
    }
  }

  /** A received state comes with its checkpoint: the one of the old state must not be taken for it after a power cut. */
  async #takeIn(environment: StateEnvironment): Promise<void> {
    const replaced = { environment: this.#environment, checkpoint: this.#folders.checkpointDirectory };
    try {
      environment.commit();
      await this.#putCopyInPlace(environment, { state: environment.directory });
    } catch (error) {
      if (isOutOfSpace(error)) {
        this.capacity.demand(RETRY_SPACE_FACTOR * environment.usedBytes);
        await this.#discard(environment);
      }
      throw error;
    }
    this.#commit();
    this.#environment = environment;
    if (replaced.checkpoint !== undefined) {
      await this.#folders.remove(replaced.checkpoint);
    }
    this.#retired.add(replaced.environment);
    void this.#retire(replaced.environment); // as long as its snapshots last; what fails here is left to the next open
  }

  /** A received state needs space for its checkpoint too. */
  #checkSpaceToReceive({ isHeld, usedBytes, directory }: StateEnvironment): void {
    if (isHeld || !this.capacity.fits(usedBytes)) {
      this.capacity.demand(RETRY_SPACE_FACTOR * usedBytes);
      throw outOfSpace(`receive a state in ${directory}: no room after ${usedBytes} bytes`);
    }
  }

  /** Checkpoints the committed state. Changes nothing if there is no space. */
  async #putCopyInPlace(environment: StateEnvironment, change: { readonly state?: string }): Promise<void> {
    const { isHeld, usedBytes, directory } = environment;
    const noSpace = outOfSpace(`copy the state in ${directory}: no room for ${usedBytes} bytes`);
    if (isHeld || !this.capacity.fits(usedBytes)) {
      throw noSpace;
    }
    const checkpoint = await this.#copyOf(environment).catch((error: unknown) => {
      throw diskErrorFrom(error, { attempt: "copy the state", directory }).code === "disk_full" ? noSpace : error;
    });
    try {
      await this.#folders.replace({ ...change, checkpoint });
    } catch (error) {
      if (!isRefusedWrite(error)) {
        throw error;
      }
      await this.#folders.remove(checkpoint);
      throw noSpace;
    }
  }

  /** A copy that fails, since the disk is full for instance, leaves nothing: the next open needs a little space itself. */
  async #copyOf(environment: StateEnvironment): Promise<string> {
    const directory = await this.#folders.create("checkpoint");
    try {
      await environment.copyTo(directory);
    } catch (error) {
      const failure = diskErrorFrom(error, { attempt: "copy the state", directory });
      await this.#folders.remove(directory);
      throw failure;
    }
    return directory;
  }

  async #retire(environment: StateEnvironment): Promise<void> {
    await environment.unused();
    await this.#discard(environment).catch(() => undefined);
    this.#retired.delete(environment);
  }

  async #discard(environment: StateEnvironment): Promise<void> {
    await environment.close();
    await this.#folders.remove(environment.directory);
  }

  #commit(): void {
    realTime.clearTimeout(this.#commitTimer);
    this.#commitTimer = undefined;
    try {
      this.#environment.commit();
    } catch (error) {
      throw this.#fail(error, "commit to the state");
    }
    if (this.#environment.isHeld) {
      this.capacity.putOff(this.#commitUnasked);
    }
  }

  /** @returns whether there is nothing left to retry */
  readonly #commitUnasked = (): boolean => {
    try {
      this.#commit();
      return !this.#environment.isHeld;
    } catch {
      return true; // The store has failed; the next caller gets the error.
    }
  };

  #transact<T>(work: (writer: StateWriter) => T): T {
    this.#commitTimer ??= realTime.setTimeout(() => this.#commitUnasked(), JOINED_MS_MAX).unref();
    try {
      return this.#environment.transact(() => runWork(work, this.#writer));
    } catch (error) {
      throw error instanceof WorkFailure ? error.cause : this.#fail(error, "commit to the state");
    }
  }

  #change(key: Uint8Array, change: () => void): void {
    this.#guard.assertWriting();
    assertStateKey(key);
    try {
      change();
    } catch (error) {
      throw this.#fail(error, "write to the state");
    }
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#folderWork.then(work);
    this.#folderWork = done.catch(() => undefined); // the caller gets the error
    return done;
  }

  #fail(error: unknown, attempt: string): KvorumError {
    if (isOutOfSpace(error)) {
      return error;
    }
    return this.#status.fail(diskErrorFrom(error, { attempt, directory: this.#folders.stateDirectory }));
  }

  async #closeOnce(): Promise<void> {
    this.capacity.leave();
    await Promise.allSettled([this.#folderWork, this.#install?.abort()]); // their callers get their errors
    try {
      this.#status.assertUsable();
      await this.#environment.flush();
    } catch (error) {
      throw this.#fail(error, "flush the state");
    } finally {
      this.#status.close();
      await Promise.all([this.#environment, ...this.#retired].map((environment) => environment.close()));
    }
  }
}

/** Distinguishes errors of the caller's work from LMDB's. */
class WorkFailure extends Error {}

function runWork<T>(work: (writer: StateWriter) => T, writer: StateWriter): T {
  try {
    return assertSynchronous(work(writer));
  } catch (error) {
    throw new WorkFailure("the work of a transaction threw", { cause: error });
  }
}

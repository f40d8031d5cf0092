// Opens a datacenter's stores in its data directory, and closes them together.

import { KvorumError } from "@kvorum/base";
import { syncDirectory } from "@kvorum/runtime/platform";
import { IS_DENO_TEST } from "./deno-test.ts";
import { type DataDirectory, type LockOptions, openDataDirectory } from "./directory/data-directory.ts";
import type { DataIdentity } from "./directory/data-identity.ts";
import { HistoryFile } from "./directory/history-file.ts";
import { DirectoryCapacity } from "./disk/directory-capacity.ts";
import { diskErrorFrom } from "./disk/disk-error.ts";
import { volumeOf } from "./disk/volume.ts";
import { LmdbBranchStore } from "./lmdb/branch-store.ts";
import type { StateOrigin } from "./lmdb/state-directories.ts";
import { LmdbStateStore } from "./lmdb/state-store.ts";
import { createQuickFlush, type Flush, flushOnLoop, flushOnThread } from "./log-file/flush.ts";
import { FlushDelay } from "./log-file/flush-delay.ts";
import type { FileLogStore } from "./log-file/log-store.ts";
import { openLog } from "./log-file/open-log.ts";
import type { Stores } from "./stores.ts";

export interface LmdbStoresOptions {
  /** The datacenter's data directory; created if missing. */
  readonly directory: string;
  readonly identity: DataIdentity;
  /** The replica has no peers, so a flush need not wait for outgoing messages (log-file/flush.ts). Default: false. */
  readonly isAlone?: boolean;
  /** Other datacenters use this event loop, so a flush must never block it. Default: false. */
  readonly sharesProcess?: boolean;
  /** Makes the log's flushes slow on request. Closing the stores removes its delay. */
  readonly flushDelay?: FlushDelay;
  /** Receives the duration of each flush of the log, without that delay. */
  readonly flushTimes?: { record(durationMs: number): void };
  readonly lock?: LockOptions;
}

export interface LmdbStores extends Stores {
  /**
   * `restored` or `lost`: the machine went down with the directory open, or the state was corrupt. It
   * was rolled back to its checkpoint or emptied, and the rest must be replayed from the log.
   */
  readonly stateOrigin: StateOrigin;
  /** False once the stores are closed, or their directory or a file that they write was deleted, moved or replaced. */
  isHeld(): boolean;
  /** Sets the function that is called after each flush of the log, before the append resolves. */
  onLogFlushed(listener: () => void): void;
  /**
   * Like `close`, but the directory is flushed and released when the call returns. Work in flight is abandoned.
   * Precondition: the replica has no peers, and so saves no branch or history and receives no state.
   */
  closeNow(): void;
}

/**
 * @throws KvorumError data_mismatch — the directory belongs to another cluster or datacenter
 * @throws KvorumError data_locked — another live process has it open
 * @throws KvorumError data_corrupt — a log record fails its checksum, or a file is damaged or missing
 * @throws KvorumError disk_full, disk_failed — an operating system error
 */
export async function openLmdbStores(options: LmdbStoresOptions): Promise<LmdbStores> {
  const directory = await openDataDirectory(options.directory, options.identity, {
    ...options.lock,
    marksAtExit: options.isAlone === true,
  });
  const opened = new AsyncDisposableStack();
  try {
    let chosenFlush = options.sharesProcess ? flushOnThread : createQuickFlush({ hasPeers: options.isAlone !== true });
    if (options.isAlone === true && IS_DENO_TEST) {
      chosenFlush = flushOnLoop;
    }
    const { flushDelay = new FlushDelay(), flushTimes } = options;
    // A holder may be paused between its check before a write and the flush. A node sets a check of its own.
    let onFlushed = directory.assertNotReplaced;
    const onLogFlushed = (listener: () => void): void => {
      onFlushed = listener;
    };
    const timedFlush: Flush = (descriptor) => {
      const beganAtMs = performance.now();
      return chosenFlush(descriptor).then(() => flushTimes?.record(performance.now() - beganAtMs));
    };
    const flush: Flush = (descriptor) =>
      flushDelay.before(() => (flushTimes ? timedFlush : chosenFlush)(descriptor)).then(onFlushed);
    const onClosing = (): void => {
      flushDelay.remove();
      chosenFlush = flushOnLoop;
      onFlushed = () => undefined; // An abandoned flush ends after the release.
    };
    const capacity = new DirectoryCapacity(volumeOf(options.directory));
    const log = opened.adopt(
      await openLog(directory.logDirectory, directory.refuseEarlierReleases, flush, {
        capacity,
        assertHeld: directory.assertHeld,
        trackLogFile: directory.trackLogFile,
      }),
      (store) => store.close(),
    );
    // Before the state gets a file (data-directory.ts).
    await syncDirectory(directory.logDirectory);
    const state = opened.adopt(await LmdbStateStore.open(directory.state, capacity), (store) => store.close());
    directory.state.trackStateFile();
    const branches = opened.adopt(await LmdbBranchStore.open(directory.branchDirectory, capacity), (store) =>
      store.close(),
    );
    const history = await HistoryFile.open(options.directory);
    return { ...joinStores(directory, { log, state, branches, history }, onClosing), onLogFlushed };
  } catch (error) {
    await opened.disposeAsync();
    directory.releaseUnchanged();
    throw diskErrorFrom(error, { attempt: "open the stores", directory: options.directory });
  }
}

interface OpenStores {
  readonly log: FileLogStore;
  readonly state: LmdbStateStore;
  readonly branches: LmdbBranchStore;
  readonly history: HistoryFile;
}

/** Closing uses no thread: Deno's close() returns nothing to await, and its test runner reports operations that outlast a test. */
function joinStores(
  directory: DataDirectory,
  stores: OpenStores,
  onClosing: () => void,
): Omit<LmdbStores, "onLogFlushed"> {
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    onClosing();
    closing ??= closeAll(directory, stores);
    return closing;
  };
  const closeNow = (): void => {
    if (closing === undefined) {
      onClosing();
      closing = stores.branches.close();
      stores.log.closeNow();
      try {
        stores.state.closeNow();
      } catch (error) {
        directory.distrust();
        throw error;
      }
      directory.release();
    }
  };
  const { isHeld, state } = directory;
  return { ...stores, stateOrigin: state.origin, isHeld, closeNow, close, [Symbol.asyncDispose]: close };
}

/** The directory counts as cleanly closed only once the state is flushed. */
async function closeAll(directory: DataDirectory, { log, state, branches, history }: OpenStores): Promise<void> {
  const [stateClosed, ...others] = await Promise.allSettled([
    state.close(),
    log.close(),
    branches.close(),
    history.close(),
  ]);
  if (stateClosed.status === "rejected") {
    directory.distrust();
    throw KvorumError.from(stateClosed.reason);
  }
  directory.release();
  const failed = others.find((closed) => closed.status === "rejected");
  if (failed !== undefined) {
    throw KvorumError.from(failed.reason);
  }
}

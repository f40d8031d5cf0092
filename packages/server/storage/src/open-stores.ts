// Opens a datacenter's stores in its data directory, and closes them together.
import { fdatasyncSync } from "node:fs";
import { KvorumError } from "@kvorum/base";
import type { LogStore } from "@kvorum/replica";
import { syncDirectory } from "@kvorum/runtime/platform";
import { diskErrorFrom } from "./disk/disk-error.ts";
import { FolderCapacity } from "./disk/folder-capacity.ts";
import { volumeOf } from "./disk/folder-volume.ts";
import { type DataFolder, openDataFolder } from "./folder/data-folder.ts";
import type { DataIdentity } from "./folder/data-identity.ts";
import { LmdbBranchStore } from "./lmdb/branch-store.ts";
import type { StateOrigin } from "./lmdb/state-folders.ts";
import { LmdbStateStore } from "./lmdb/state-store.ts";
import { createQuickFlush, type Flush } from "./log-file/flush.ts";
import { openLog } from "./log-file/open-log.ts";
import type { Stores } from "./stores.ts";

export interface LmdbStoresOptions {
  /** The datacenter's data directory; created if missing. */
  readonly directory: string;
  readonly identity: DataIdentity;
  /** It sends nothing to peers before a flush (log-file/flush.ts). Default: false. */
  readonly isAlone?: boolean;
}

export interface LmdbStores extends Stores {
  /**
   * `restored` or `lost`: the machine went down with the directory open, or the state was corrupt. It
   * was rolled back to its checkpoint or emptied, and the rest must be replayed from the log.
   */
  readonly stateOrigin: StateOrigin;
  /** Records a clean shutdown from an `exit` listener, which cannot wait for `close`. Never throws. */
  closeAtExit(): void;
}

/**
 * @throws KvorumError data_mismatch — the directory belongs to another cluster or datacenter
 * @throws KvorumError data_locked — another live process has it open
 * @throws KvorumError data_corrupt — a log record fails its checksum, or a file is damaged or missing
 * @throws KvorumError disk_full, disk_failed — an operating system error
 */
export async function openLmdbStores(options: LmdbStoresOptions): Promise<LmdbStores> {
  const folder = await openDataFolder(options.directory, options.identity);
  const opened = new AsyncDisposableStack();
  try {
    let chosenFlush = createQuickFlush({ hasPeers: options.isAlone !== true });
    const flush: Flush = (descriptor) => chosenFlush(descriptor);
    const onClosing = (): void => {
      chosenFlush = async (descriptor) => fdatasyncSync(descriptor);
    };
    const capacity = new FolderCapacity(volumeOf(options.directory));
    const log = opened.adopt(
      await openLog(folder.logDirectory, folder.refuseEarlierReleases, flush, capacity),
      (store) => store.close(),
    );
    // Before the state gets a file (missing-files.ts).
    await syncDirectory(folder.logDirectory);
    const state = opened.adopt(await LmdbStateStore.open(folder.state, capacity), (store) => store.close());
    const branches = opened.adopt(await LmdbBranchStore.open(folder.branchDirectory, capacity), (store) =>
      store.close(),
    );
    return joinStores(folder, { log, state, branches }, onClosing);
  } catch (error) {
    await opened.disposeAsync();
    await folder.putBack();
    throw diskErrorFrom(error, { attempt: "open the stores", directory: options.directory });
  }
}

interface OpenStores {
  readonly log: LogStore;
  readonly state: LmdbStateStore;
  readonly branches: LmdbBranchStore;
}

/** Closing uses no thread: Deno's close() returns nothing to await, and its test runner reports operations that outlast a test. */
function joinStores(folder: DataFolder, stores: OpenStores, onClosing: () => void): LmdbStores {
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    onClosing();
    closing ??= closeAll(folder, stores);
    return closing;
  };
  const closeAtExit = (): void => {
    try {
      stores.state.flushSync();
      folder.markClean();
    } catch {
      // The next start then recovers as after a kill.
    }
  };
  return { ...stores, stateOrigin: folder.state.origin, closeAtExit, close, [Symbol.asyncDispose]: close };
}

/** The directory counts as cleanly closed only once the state is flushed. */
async function closeAll(folder: DataFolder, { log, state, branches }: OpenStores): Promise<void> {
  const [stateClosed, ...others] = await Promise.allSettled([state.close(), log.close(), branches.close()]);
  if (stateClosed.status === "rejected") {
    await folder.distrust();
    throw KvorumError.from(stateClosed.reason);
  }
  await folder.release();
  const failed = others.find((closed) => closed.status === "rejected");
  if (failed !== undefined) {
    throw KvorumError.from(failed.reason);
  }
}

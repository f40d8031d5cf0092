// The lifecycle of an in-process store, from files to submitter: opened completely or not at all, and closed in
// dependency order.
import { createPrng, KvorumError } from "@kvorum/base";
import type { Submitter } from "@kvorum/sdk";
import {
  createMemoryDisk,
  type DataIdentity,
  hasIdentity,
  type LmdbStores,
  openLmdbStores,
  openMemoryStores,
  refuseClusterDirectory,
  refuseUnfinishedRestore,
  type Stores,
} from "@kvorum/storage";
import { DIRECTORY_SETTINGS, MEMORY_SETTINGS } from "../limits.ts";
import { LOCAL_DATACENTER } from "./local-replica.ts";
import { SharedReplica, untilRecovered } from "./shared-replica.ts";
import { provideStoreFolder } from "./store-path.ts";

/** Marks a directory as embedded, so that it is never used as a cluster's datacenter, or vice versa. */
export const STORE_IDENTITY: DataIdentity = { cluster: "embedded", datacenter: LOCAL_DATACENTER };

/** Directories that are open or opening in this process, by real path. Opening one again shares its replica. */
const open = new Map<string, Promise<SharedReplica>>();

/**
 * Directories being closed. Closing needs a flush that close() does not await, so a reopen waits for it. The directory
 * lock is per process, so this map is too.
 */
const closing = new Map<string, Promise<void>>();

/** The stores that are still open, by the real path of their directory. */
const unclosed = new Map<string, LmdbStores>();

/** Opens a private in-memory store, which is discarded on close. */
export async function openMemoryStore(): Promise<Submitter> {
  const openStores = async (): Promise<Stores> => openMemoryStores(createMemoryDisk({ random: createPrng(0) }));
  const replica = await SharedReplica.open({ openStores, settings: MEMORY_SETTINGS, onEnd: () => undefined });
  return await joinWhenRecovered(replica);
}

/**
 * Opens a store in a directory, creating it if missing. All callers in this process share it.
 * @throws KvorumError data_locked — it is open in another process
 * @throws KvorumError data_mismatch — the directory holds a cluster, a datacenter, an unfinished restore, or other data
 * @throws KvorumError data_corrupt, disk_full, disk_failed
 */
export async function openFolderStore(directory: string): Promise<Submitter> {
  return (await openFolderReplica(directory)).submitter;
}

/** As openFolderStore, with the replica, which has applied its whole log and stays open until the submitter is closed. */
export async function openFolderReplica(
  directory: string,
): Promise<{ readonly submitter: Submitter; readonly replica: SharedReplica }> {
  const path = provideStoreFolder(directory);
  for (;;) {
    const opening = open.get(path) ?? openDirectory(path);
    const replica = await opening;
    if (open.get(path) === opening) {
      return { submitter: await joinWhenRecovered(replica), replica };
    }
    // Its last user has just closed it.
  }
}

function openDirectory(path: string): Promise<SharedReplica> {
  const opening = openReplicaIn(path);
  open.set(path, opening);
  opening.catch(() => open.delete(path));
  return opening;
}

async function openReplicaIn(path: string): Promise<SharedReplica> {
  await closing.get(path);
  const openStores = async (): Promise<Stores> => {
    unclosed.delete(path);
    const stores = await openStoresIn(path);
    unclosed.set(path, stores);
    return stores;
  };
  const onEnd = (storesClosed: Promise<void>): void => {
    unclosed.delete(path);
    open.delete(path);
    // Every acknowledged commit is in the log, and unflushed state is rebuilt from it, so callers need not wait.
    const closed = storesClosed
      .catch((error: unknown) => {
        // Tests often delete the store right after close(). The final flush then fails, but no data is left to warn about.
        if (hasIdentity(path)) {
          process.emitWarning(KvorumError.from(error));
        }
      })
      .finally(() => closing.delete(path));
    closing.set(path, closed);
  };
  const replica = await SharedReplica.open({ openStores, settings: DIRECTORY_SETTINGS, onEnd });
  if (!process.listeners("exit").includes(closeAllAtExit)) {
    process.on("exit", closeAllAtExit);
  }
  return replica;
}

/** As with Deno KV, a program need not call close(). Without this, the next start after a reboot would replay the log. */
function closeAllAtExit(): void {
  for (const stores of unclosed.values()) {
    stores.closeAtExit();
  }
}

async function joinWhenRecovered(replica: SharedReplica): Promise<Submitter> {
  const submitter = replica.join();
  try {
    await untilRecovered(replica, (operation) => submitter.submit(operation));
    return submitter;
  } catch (error) {
    submitter.close();
    throw error;
  }
}

function holderFrom({ pid }: KvorumError["details"]): string {
  if (pid === undefined) {
    return "a process of another container";
  }
  return pid === process.pid ? "this process, from another thread or another copy of this library" : `process ${pid}`;
}

async function openStoresIn(directory: string): Promise<LmdbStores> {
  refuseUnfinishedRestore(directory);
  // A store that an earlier release created in a cluster's directory must still open.
  if (!hasIdentity(directory)) {
    refuseClusterDirectory(directory);
  }
  try {
    return await openLmdbStores({
      isAlone: true,
      directory,
      identity: STORE_IDENTITY,
    });
  } catch (thrown) {
    const error = KvorumError.from(thrown);
    if (error.code !== "data_locked") {
      throw error;
    }
    const holder = holderFrom(error.details);
    const advice = "several of them need a cluster (kvorum up)";
    throw new KvorumError("data_locked", `${directory} is in use by ${holder}; ${advice}`, {
      cause: error,
      details: error.details,
    });
  }
}

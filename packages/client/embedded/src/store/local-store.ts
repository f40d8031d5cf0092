// Opens in-process stores, and keeps track of those on disk, which all callers in a thread share.
import { createPrng } from "@kvorum/base";
import type { Submitter } from "@kvorum/sdk";
import { createMemoryDisk, mainProcess, openMemoryStores } from "@kvorum/storage";
import { DIRECTORY_SETTINGS, MEMORY_SETTINGS } from "../limits.ts";
import { FolderFiles } from "./folder-files.ts";
import { SharedReplica, type StoreFiles, untilRecovered } from "./shared-replica.ts";
import { provideStoreFolder } from "./store-path.ts";

type Folder =
  | { readonly kind: "opening"; readonly opened: Promise<void> }
  | { readonly kind: "open"; readonly replica: SharedReplica };

/** By real path. */
type Folders = Map<string, Folder>;

/** Opens a private in-memory store, which is discarded on close. */
export async function openMemoryStore(): Promise<Submitter> {
  const stores = openMemoryStores(createMemoryDisk({ random: createPrng(0) }));
  const files: StoreFiles = { open: async () => stores, close: () => void stores.close() };
  return await joinWhenRecovered(await SharedReplica.open({ files, settings: MEMORY_SETTINGS }));
}

/**
 * Opens a store in a directory, creating it if missing. All callers in this thread share it.
 * @throws KvorumError data_locked — it is open in another process or thread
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
  const folders = provideFolders();
  // All of them, because a store that was renamed is listed under its former path.
  for (const replica of replicasOf(folders)) {
    replica.endIfLost();
  }
  const path = provideStoreFolder(directory);
  const isFirst = !folders.has(path);
  for (;;) {
    const folder = folders.get(path) ?? beginOpening(folders, path);
    if (folder.kind === "open") {
      const submitter = await joinWhenRecovered(folder.replica);
      await (isFirst ? folder.replica.untilCompacted() : undefined);
      return { submitter, replica: folder.replica };
    }
    await folder.opened;
  }
}

function beginOpening(folders: Folders, path: string): Folder {
  const onEnd = (): void => void folders.delete(path);
  const opened = SharedReplica.open({ files: new FolderFiles(path), settings: DIRECTORY_SETTINGS, onEnd }).then(
    (replica) => void folders.set(path, { kind: "open", replica }),
    (error: unknown) => {
      onEnd();
      throw error;
    },
  );
  const folder: Folder = { kind: "opening", opened };
  folders.set(path, folder);
  return folder;
}

/**
 * A test runner loads this module again for each test file, so the list is kept outside it. Its key names the module's file, because
 * another installation may be another release. In a CommonJS bundle import.meta is empty.
 */
function provideFolders(): Folders {
  const key = Symbol.for(`kvorum.folders ${(import.meta.url ?? __filename).split("?")[0]}`);
  const thread = mainProcess();
  if (!Reflect.has(thread, key)) {
    const folders: Folders = new Map();
    // A function, because Jest makes a deep copy of the data in `process` for each test file.
    Reflect.defineProperty(thread, key, { value: () => folders });
    // As with Deno KV, a program need not call close().
    const endAll = (): void => {
      for (const replica of replicasOf(folders)) {
        replica.end();
      }
    };
    thread.on("exit", endAll);
    if ("deno" in thread.versions) {
      // `deno test` and `deno run --watch` emit only this event.
      (globalThis as unknown as EventTarget).addEventListener("unload", endAll);
    }
  }
  return Reflect.get(thread, key)();
}

function replicasOf(folders: Folders): readonly SharedReplica[] {
  return [...folders.values()].flatMap((folder) => (folder.kind === "open" ? [folder.replica] : []));
}

async function joinWhenRecovered(replica: SharedReplica): Promise<Submitter> {
  // The global Date, so that a test can fake it to make keys expire.
  const submitter = replica.join(() => Date.now());
  try {
    await untilRecovered(replica, (operation) => submitter.submit(operation));
    return submitter;
  } catch (error) {
    submitter.close();
    throw error;
  }
}

// The stores on disk that this thread holds. All its handles of a store share one replica, which also serves the store's clients.
import { mustExist } from "@kvorum/base";
import type { Submitter } from "@kvorum/sdk";
import { mainProcess } from "@kvorum/storage";
import { DIRECTORY_SETTINGS } from "../limits.ts";
import { HolderServer } from "../sharing/holder-server.ts";
import { FolderFiles } from "./folder-files.ts";
import { SharedReplica } from "./shared-replica.ts";

export interface HoldOptions {
  /** The store must exist, and calls are waiting for it. */
  readonly isTakeover: boolean;
  /** Called before each step that could use another store than the caller's. */
  readonly assertWanted: () => void;
  /** Called once this thread has the lock. */
  readonly onOpening: () => void;
  readonly wallNowMs: () => number;
}

type Folder =
  | { readonly kind: "opening"; readonly locked: Promise<void>; readonly opened: Promise<void> }
  | { readonly kind: "open"; readonly replica: SharedReplica };

/** By real path. */
type Folders = Map<string, Folder>;

/**
 * Joins this thread's replica of the store, or tries once to become its holder. The replica has then applied its whole log.
 * @throws KvorumError data_locked — another thread or process holds it; and the errors of opening a store
 */
export async function holdFolder(path: string, options: HoldOptions): Promise<Submitter> {
  const { isTakeover, assertWanted, onOpening, wallNowMs } = options;
  const folders = provideFolders();
  for (let isOpener = false; ;) {
    const found = folders.get(path);
    // The opener has checked under the lock, and must join: otherwise the store would stay open without a user.
    if (!isOpener) {
      assertWanted();
    }
    if (found?.kind === "open") {
      onOpening();
      return await found.replica.join(wallNowMs, { awaitsCompaction: isOpener && !isTakeover });
    }
    isOpener = found === undefined;
    const { locked, opened } = found ?? beginOpening(folders, path, options);
    void locked.then(onOpening);
    // The failure of another handle's attempt may not apply to this one.
    await (isOpener ? opened : opened.catch(() => undefined));
  }
}

/** Also while it is being opened. */
export function isFolderHeld(path: string): boolean {
  return provideFolders().has(path);
}

/** Precondition: a handle of this thread holds the store. */
export function findHeldReplica(path: string): SharedReplica {
  const folder = provideFolders().get(path);
  return mustExist(folder?.kind === "open" ? folder.replica : undefined, `the replica of ${path}`);
}

/** Checks all of them, because a store that was renamed is listed under its former path. */
export function endLostFolders(): void {
  for (const replica of replicasOf(provideFolders())) {
    replica.endIfLost();
  }
}

function beginOpening(folders: Folders, path: string, options: HoldOptions): Extract<Folder, { kind: "opening" }> {
  const server = new HolderServer(path);
  const locked = Promise.withResolvers<void>();
  let isReopening = false;
  const files = new FolderFiles(path, {
    mustExist: options.isTakeover,
    onLocked: (isLockHeld) => {
      if (!isReopening) {
        options.assertWanted();
      }
      isReopening = true;
      server.listen(isLockHeld);
      locked.resolve();
    },
    beforeRelease: () => server.withdraw(),
  });
  const onEnd = (): void => {
    folders.delete(path);
    server.close();
  };
  const opened = SharedReplica.open({
    files,
    settings: DIRECTORY_SETTINGS,
    onRecovered: (replica) => server.serve(replica),
    onFailure: (failure) => server.fail(failure),
    onEnd,
  }).then(
    (replica) => void folders.set(path, { kind: "open", replica }),
    (error: unknown) => {
      onEnd();
      throw error;
    },
  );
  const folder = { kind: "opening", locked: locked.promise, opened } as const;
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

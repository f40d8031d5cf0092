// Opens embedded stores. The first thread to open one on disk holds it, and the others are its clients.
import { closeSync, openSync } from "node:fs";
import { createPrng, KvorumError } from "@kvorum/base";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import type { StateChunk } from "@kvorum/protocol/session";
import type { Submitter } from "@kvorum/sdk";
import { createMemoryDisk, openMemoryStores } from "@kvorum/storage";
import { MEMORY_SETTINGS } from "../limits.ts";
import { ClientSubmitter, type StoreAccess } from "../sharing/client-submitter.ts";
import { findStoreId, lockedDirectoryOf } from "../sharing/holder-address.ts";
import { endLostFolders, findHeldReplica, holdFolder, isFolderHeld } from "./held-folders.ts";
import { LOCAL_DATACENTER } from "./local-replica.ts";
import { PointerFile } from "./pointer-file.ts";
import { SharedReplica, type StoreFiles } from "./shared-replica.ts";
import { storeLost } from "./store-errors.ts";
import { provideStoreFolder } from "./store-path.ts";

/** Opens a private in-memory store, which is discarded on close. */
export async function openMemoryStore(): Promise<Submitter> {
  const stores = openMemoryStores(createMemoryDisk({ random: createPrng(0) }));
  const files: StoreFiles = { open: async () => stores, close: () => void stores.close() };
  // The global Date, so that a test can fake it to make keys expire.
  return await (await SharedReplica.open({ files, settings: MEMORY_SETTINGS })).join(() => Date.now());
}

/**
 * Opens a store in a directory, creating it if missing.
 * @param timeoutMs how long to wait for another holder
 * @throws KvorumError data_locked — its holder cannot serve this thread, or does not answer
 * @throws KvorumError data_mismatch — the directory holds a cluster, a datacenter, an unfinished restore, or other data
 * @throws KvorumError data_corrupt, disk_full, disk_failed
 */
export async function openFolderStore(directory: string, timeoutMs = TIMEOUT_MS_DEFAULT): Promise<Submitter> {
  endLostFolders();
  return await ClientSubmitter.open(new FolderAccess(provideStoreFolder(directory)), timeoutMs);
}

/**
 * As openFolderStore, with the replica, which has applied its whole log and stays open until the submitter is closed.
 * @throws KvorumError data_locked — another thread or process holds the store, and so has its replica
 */
export async function openFolderReplica(
  directory: string,
): Promise<{ readonly submitter: Submitter; readonly replica: SharedReplica }> {
  const submitter = await openFolderStore(directory);
  if (submitter instanceof ClientSubmitter) {
    submitter.close();
    throw new KvorumError(
      "data_locked",
      `cannot open the replica of ${directory}: another thread or process holds it`,
      {
        remedy: "close the store there, or use openFolderStore(), which shares it",
      },
    );
  }
  return { submitter, replica: findHeldReplica(provideStoreFolder(directory)) };
}

/**
 * The state of a store for a backup, from one snapshot.
 * @throws KvorumError unreachable — the holder closed the store meanwhile; and as openFolderStore
 */
export async function* readFolderState(directory: string): AsyncGenerator<StateChunk> {
  const submitter = await openFolderStore(directory);
  try {
    yield* submitter instanceof ClientSubmitter
      ? submitter.readState()
      : findHeldReplica(provideStoreFolder(directory)).readState();
  } finally {
    submitter.close();
  }
}

interface Pin {
  readonly storeId: string | undefined;
  readonly hasPointer: boolean;
  /** Keeps the id from being reused. On Windows it would prevent a rename, and ids are not reused. */
  readonly descriptor: number | undefined;
}

class FolderAccess implements StoreAccess {
  readonly directory: string;
  readonly datacenter = LOCAL_DATACENTER;
  #pin: Pin | undefined;
  #isClosed = false;

  constructor(directory: string) {
    this.directory = directory;
  }

  get path(): string {
    return PointerFile.pathOf(this.directory) ?? this.directory;
  }

  isHeldHere(): boolean {
    endLostFolders();
    this.#assertSameStore();
    return isFolderHeld(this.directory);
  }

  hold(onOpening: () => void): Promise<Submitter> {
    return holdFolder(this.directory, {
      isTakeover: this.#pin !== undefined,
      assertWanted: () => this.#assertSameStore(),
      onOpening,
      // The global Date, so that a test can fake it to make keys expire.
      wallNowMs: () => Date.now(),
    });
  }

  pin(): void {
    const { directory } = this;
    if (findStoreId(directory) === undefined) {
      throw storeLost(this.path);
    }
    this.#pin ??= {
      hasPointer: PointerFile.find(directory) !== undefined,
      storeId: findStoreId(directory),
      descriptor: process.platform === "win32" ? undefined : openSync(lockedDirectoryOf(directory), "r"),
    };
  }

  explain(error: KvorumError): KvorumError {
    try {
      this.#assertSameStore();
      return error;
    } catch (loss) {
      return KvorumError.from(loss);
    }
  }

  close(): void {
    this.#isClosed = true;
    if (this.#pin?.descriptor !== undefined) {
      closeSync(this.#pin.descriptor);
    }
  }

  /** Otherwise a takeover would create an empty store in place of a deleted one, or write to another one. */
  #assertSameStore(): void {
    const { directory } = this;
    const pin = this.#pin;
    if (
      pin !== undefined &&
      (this.#isClosed || findStoreId(directory) !== pin.storeId || (pin.hasPointer && !PointerFile.find(directory)))
    ) {
      throw storeLost(this.path);
    }
  }
}

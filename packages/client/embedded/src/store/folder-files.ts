// The files of a store on disk: its directory, and the file that stands for it if there is one.
import { KvorumError } from "@kvorum/base";
import {
  diskErrorFrom,
  hasIdentity,
  type LmdbStores,
  openLmdbStores,
  refuseClusterDirectory,
  refuseUnfinishedRestore,
  type Stores,
} from "@kvorum/storage";
import { STORE_IDENTITY } from "./local-replica.ts";
import { PointerFile } from "./pointer-file.ts";
import type { StoreFiles } from "./shared-replica.ts";
import { explainDenial, storeLost } from "./store-errors.ts";

export interface FolderFilesOptions {
  /** A missing directory is not created. */
  readonly mustExist: boolean;
  /** Called by each open, before any data is read. If it throws, the open fails. */
  readonly onLocked: (isLockHeld: () => boolean) => void;
  readonly beforeRelease: () => void;
}

export class FolderFiles implements StoreFiles {
  readonly #directory: string;
  readonly #options: FolderFilesOptions;
  #stores: LmdbStores | undefined;
  #pointer: PointerFile | undefined;

  constructor(directory: string, options: FolderFilesOptions) {
    this.#options = options;
    this.#directory = directory;
  }

  async open(): Promise<Stores> {
    const directory = this.#directory;
    refuseUnfinishedRestore(directory);
    // A store that an earlier release created in a cluster's directory must still open.
    if (!hasIdentity(directory)) {
      refuseClusterDirectory(directory);
    }
    try {
      // The caller retries a first open, and tries to reach the holder in between. A repair waits here.
      const lock = { ...this.#options, waitMs: this.#stores === undefined ? 0 : undefined };
      this.#stores = await openLmdbStores({ isAlone: true, directory, identity: STORE_IDENTITY, lock });
      this.#pointer = PointerFile.find(directory);
      return this.#stores;
    } catch (thrown) {
      this.close();
      const error = diskErrorFrom(thrown, { attempt: "open the store", directory });
      throw explainDenial(PointerFile.pathOf(directory) ?? directory, error);
    }
  }

  findLoss(): KvorumError | undefined {
    try {
      if (this.#stores?.isHeld() && (this.#pointer?.isInPlace() ?? true)) {
        return undefined;
      }
    } catch {
      return undefined; // A lack of descriptors or permissions says nothing about the files, which are open.
    }
    return storeLost(this.#pointer?.path ?? this.#directory);
  }

  beforeWrite(): void {
    try {
      this.#pointer?.beforeWrite();
    } catch (error) {
      throw diskErrorFrom(error, { attempt: "record the store's revision", directory: this.#directory });
    }
  }

  /** A failure is only a warning: every acknowledged commit is in the log, from which the state is rebuilt. */
  close(): void {
    const isInPlace = this.findLoss() === undefined;
    this.#options.beforeRelease();
    try {
      try {
        if (isInPlace) {
          this.#pointer?.beforeClose();
        }
      } finally {
        this.#stores?.closeNow();
      }
    } catch (error) {
      if (isInPlace) {
        process.emitWarning(KvorumError.from(error));
      }
    }
  }
}

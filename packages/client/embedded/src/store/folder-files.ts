// The files of a store on disk: its directory, and the file that stands for it if there is one.
import { KvorumError } from "@kvorum/base";
import {
  type DataIdentity,
  diskErrorFrom,
  hasIdentity,
  type LmdbStores,
  openLmdbStores,
  refuseClusterDirectory,
  refuseUnfinishedRestore,
  type Stores,
} from "@kvorum/storage";
import { LOCAL_DATACENTER } from "./local-replica.ts";
import { PointerFile } from "./pointer-file.ts";
import type { StoreFiles } from "./shared-replica.ts";
import { errorWithRemedy, explainDenial, storeInUse } from "./store-errors.ts";

/** Marks a directory as embedded, so that it is never used as a cluster's datacenter, or vice versa. */
export const STORE_IDENTITY: DataIdentity = { cluster: "embedded", datacenter: LOCAL_DATACENTER };

export class FolderFiles implements StoreFiles {
  readonly #directory: string;
  #stores: LmdbStores | undefined;
  #pointer: PointerFile | undefined;

  constructor(directory: string) {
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
      this.#stores = await openLmdbStores({ isAlone: true, directory, identity: STORE_IDENTITY });
      this.#pointer = PointerFile.find(directory);
      return this.#stores;
    } catch (thrown) {
      this.close();
      const error = diskErrorFrom(thrown, { attempt: "open the store", directory });
      throw error.code === "data_locked"
        ? storeInUse(PointerFile.find(directory)?.path ?? directory, error)
        : explainDenial(directory.replace(/\.kvorum[\\/][0-9a-f]{16}$/, ""), error);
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
    const found = `${this.#pointer?.path ?? this.#directory} was deleted, moved or replaced while this handle had it open`;
    return errorWithRemedy("data_mismatch", found, "close the handle, and open the store again");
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

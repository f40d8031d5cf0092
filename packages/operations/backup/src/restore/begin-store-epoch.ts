// Moves an embedded store into a later epoch, so that its versionstamps sort after those of the data that it imports.
// The store continues as if it had been restored from its own backup.
import { codeOf } from "@kvorum/base";
import { STORE_CONFIGURATION, STORE_IDENTITY } from "@kvorum/embedded";
import { parseVersionstampHex, partsOfVersionstamp } from "@kvorum/keyspace";
import { readAppliedState } from "@kvorum/kv";
import { restoreInPlace } from "@kvorum/replica";
import { openLmdbStores } from "@kvorum/storage";
import { IMPORT_SOURCE_EPOCH_MAX } from "../limits.ts";
import { drawRestore } from "./restore-cluster.ts";

/**
 * The caller must have closed the store.
 * @param after a versionstamp in hex
 * @returns `unapplied`: the store was closed with a write in flight, which the next open applies. `refused`: another process holds it, or
 * too few epochs are left
 * @throws KvorumError data_corrupt, disk_full, disk_failed
 */
export async function beginStoreEpoch(directory: string, after: string): Promise<"begun" | "unapplied" | "refused"> {
  const { epoch: afterEpoch } = partsOfVersionstamp(parseVersionstampHex(after));
  if (afterEpoch > IMPORT_SOURCE_EPOCH_MAX) {
    return "refused";
  }
  try {
    const lock = { waitMs: 0, mustExist: true };
    await using stores = await openLmdbStores({ directory, identity: STORE_IDENTITY, isAlone: true, lock });
    const { index } = stores.state.read(readAppliedState).position;
    if (index !== stores.log.lastIndex) {
      return "unapplied";
    }
    const restore = { ...drawRestore(index, STORE_CONFIGURATION), afterEpoch };
    // If the process ends between the change of the state and that of the log, the next open completes it, as after a snapshot.
    await restoreInPlace(stores, { restore, datacenter: STORE_IDENTITY.datacenter });
    return "begun";
  } catch (error) {
    if (codeOf(error) === "data_locked") {
      return "refused";
    }
    throw error;
  }
}

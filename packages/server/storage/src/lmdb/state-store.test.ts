import type { StateStore } from "@kvorum/replica";
import { FolderCapacity } from "../disk/folder-capacity.ts";
import { volumeOf } from "../disk/folder-volume.ts";
import { stateStoreContract } from "../testing/state-store-contract.ts";
import { createTemporaryFolder } from "../testing/temporary-folder.ts";
import { isStateIntact } from "./scrub.ts";
import { StateFolders } from "./state-folders.ts";
import { LmdbStateStore } from "./state-store.ts";

stateStoreContract("lmdb", async () => {
  const folder = await createTemporaryFolder();
  let state: StateStore | undefined;
  return {
    open: async () => {
      state = await LmdbStateStore.open(
        await StateFolders.open(folder.path, "closed", isStateIntact),
        new FolderCapacity(volumeOf(folder.path)),
      );
      return state;
    },
    [Symbol.asyncDispose]: async () => {
      await state?.close();
      await folder[Symbol.asyncDispose]();
    },
  };
});

import { join } from "node:path";
import { branchStoreContract } from "../testing/branch-store-contract.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { LmdbBranchStore } from "./branch-store.ts";

branchStoreContract("lmdb", async () => {
  const directory = await createTemporaryDirectory();
  let branches: LmdbBranchStore | undefined;
  return {
    open: async () => {
      await branches?.close();
      branches = await LmdbBranchStore.open(join(directory.path, "branches"));
      return branches;
    },
    [Symbol.asyncDispose]: async () => {
      await branches?.close();
      await directory[Symbol.asyncDispose]();
    },
  };
});

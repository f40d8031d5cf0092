import { statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { branchStoreContract } from "../testing/branch-store-contract.ts";
import { createTestBranch, createTestEntries } from "../testing/entries.ts";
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

test("lmdb branch store: a file that is cut short is reported, at any length", async () => {
  await using directory = await createTemporaryDirectory();
  const branches = await LmdbBranchStore.open(directory.path);
  await branches.save(createTestBranch({ epoch: 0, forkIndex: 7, count: 2_000 }), createTestEntries(8, 2_000, 2));
  await branches.close();
  const path = join(directory.path, "data.mdb");
  for (let bytes = statSync(path).size - 1; bytes > 0; bytes -= 7_000) {
    truncateSync(path, bytes);
    await expect(LmdbBranchStore.open(directory.path)).rejects.toMatchObject({ code: "data_corrupt" });
  }
});

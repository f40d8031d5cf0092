// An earlier release's LMDB log is migrated to files atomically on open.
import { existsSync } from "node:fs";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { logBaseFromEntry } from "../log-base.ts";
import { createTestEntries, createTestHardState, createTestLineage } from "../testing/entries.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { writeOldLog } from "../testing/write-old-log.ts";
import { openLog } from "./open-log.ts";

const ENTRIES = createTestEntries(1, 3_000, 2);
const OLD = {
  entries: ENTRIES,
  hardState: createTestHardState(3, 7, "us-east4-a"),
  lineage: createTestLineage(1, null),
};
const noOtherWriter = async (): Promise<void> => {};

test("moved log: keeps everything from LMDB, and opens from files afterwards", async () => {
  await using directory = await createTemporaryDirectory();
  const [fifth] = ENTRIES.slice(4);
  const base = { base: logBaseFromEntry(fifth ?? expect.fail()), isEmptying: false };
  await writeOldLog(directory.path, { ...OLD, entries: ENTRIES.slice(5), base });
  for (const _ of ["moved", "opened again"]) {
    const log = await openLog(directory.path, noOtherWriter);
    expect([log.hardState, log.lineage, log.base]).toEqual([OLD.hardState, OLD.lineage, base.base]);
    expect(log.slice(createLogIndex(6), createLogIndex(9_999), 1e9)).toEqual(ENTRIES.slice(5));
    await log.close();
  }
  expect(await readdir(directory.path)).toEqual(["files", "newest-1"]);
});

test("moved log: an interrupted migration restarts, and LMDB is kept until earlier releases are locked out", async () => {
  await using directory = await createTemporaryDirectory();
  await writeOldLog(directory.path, OLD);
  await mkdir(join(directory.path, "files.new"));
  await writeFile(join(directory.path, "files.new", "000000000000001.log"), "half a file");
  const fails = () => Promise.reject(new Error("no space"));
  await expect(openLog(directory.path, fails)).rejects.toThrow("no space");
  expect(existsSync(join(directory.path, "data.mdb"))).toBe(true);
  const log = await openLog(directory.path, noOtherWriter);
  expect(log.lastIndex).toBe(3_000);
  await log.close();
});

// The check of a new directory runs before its lock is taken, so another process may be creating the directory meanwhile.
import { mkdirSync, writeFileSync } from "node:fs";
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { parseDatacenterId } from "@kvorum/base";
import { expect, onTestFinished, test, vi } from "vitest";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { checkIdentity } from "./data-identity.ts";

const IDENTITY = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
const READS_MAX = 4;
/** What the other process does, in its order. */
const STEPS: readonly ((directory: string) => void)[] = [
  (directory) => mkdirSync(join(directory, "log")),
  (directory) => mkdirSync(join(directory, "log", "holder")),
  (directory) =>
    writeFileSync(join(directory, "identity.json"), `${JSON.stringify({ formatVersion: 4, ...IDENTITY })}\n`),
  (directory) => mkdirSync(join(directory, "state-0")),
  (directory) => mkdirSync(join(directory, "log", "files")),
];

/** Every way to run up to `steps` steps before `reads` reads, as the number of steps before each read. */
function listSchedules(reads: number, steps: number): number[][] {
  return reads === 0
    ? [[]]
    : Array.from({ length: steps + 1 }, (_, count) =>
        listSchedules(reads - 1, steps - count).map((rest) => [count, ...rest]),
      ).flat();
}

/** Returns a mock that is called before each read below `root`, until the test ends. */
function observeReads(root: string) {
  const beforeRead = vi.fn();
  for (const name of ["readdir", "readFile"] as const) {
    const read = fs[name];
    vi.spyOn(fs, name).mockImplementation((...parameters: unknown[]) => {
      if (String(parameters[0]).startsWith(root)) {
        beforeRead();
      }
      return Reflect.apply(read, fs, parameters);
    });
  }
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  return beforeRead;
}

test("checkIdentity: a directory that another process is creating is accepted in every interleaving", async () => {
  await using temporary = await createTemporaryDirectory();
  const beforeRead = observeReads(temporary.path);
  const refused: number[][] = [];
  const readCounts: number[] = [];
  for (const schedule of listSchedules(READS_MAX, STEPS.length)) {
    const directory = join(temporary.path, schedule.join("-"));
    mkdirSync(directory);
    const pending = [...STEPS];
    let reads = 0;
    beforeRead.mockImplementation(() => {
      for (const step of pending.splice(0, schedule[reads++])) {
        step(directory);
      }
    });
    await checkIdentity(directory, IDENTITY).catch(() => refused.push(schedule));
    readCounts.push(reads);
  }
  expect(refused).toEqual([]);
  expect(Math.max(...readCounts)).toBe(READS_MAX);
});

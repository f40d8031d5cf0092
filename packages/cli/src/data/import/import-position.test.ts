import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { createPosition, mustReadPosition, PositionWriter } from "./import-position.ts";

const directory = createSharedDirectory();

const target = { cluster: "c", database: "d" };
const position = createPosition({ ...target, records: 500, after: "01" });

test("PositionWriter: the position is kept for --resume until the import completes", async () => {
  const input = join(directory, "all.ndjson");
  const writer = new PositionWriter(input, () => expect.unreachable());
  await writer.note(position);
  expect(mustReadPosition(input, target)).toEqual(position);
  await writer.remove();
  expect(() => mustReadPosition(input, target)).toThrow("nothing to resume");
});

test("PositionWriter: imports of one input may complete together", async () => {
  const input = join(directory, "shared.ndjson");
  const writers = ["a", "b"].map(() => new PositionWriter(input, () => expect.unreachable()));
  for (const writer of writers) {
    await writer.note(position);
  }
  const removals = writers.map((writer) => writer.remove());
  // A third import removes the file after both have found it.
  rmSync(`${input}.import-position`, { force: true });
  await expect(Promise.all(removals)).resolves.toHaveLength(2);
});

test("PositionWriter: an unwritable location is reported once, and nothing fails", async () => {
  writeFileSync(join(directory, "no-directory"), "");
  const failures: string[] = [];
  const writer = new PositionWriter(join(directory, "no-directory", "all.ndjson"), (file) => failures.push(file));
  await writer.note(position);
  await writer.settle();
  expect([failures.length, writer.isKept]).toEqual([1, false]);
});

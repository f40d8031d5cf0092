// `kvorum bench features` runs from the built package. Nothing here depends on how fast anything is.
import type { BenchReport } from "@kvorum/bench";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

/** Every operation once, with the peers that a clone has. */
const ROWS = [
  "embedded / Deno's store: set an object of 1 kB",
  "embedded / Deno's store: get Unicode, dates and a map",
  "embedded / Deno's store: a row of a list of 10",
  "embedded / Deno's store: a set of an atomic write of 10",
  "embedded / Deno's store: check-and-set, 16 contend",
  "embedded / Deno's store: a write with 1 watcher",
  "in memory / Deno in memory: a test of 20 sets on a new store",
  "command / an empty Node: kvorum get",
  "command / a Deno script: export 1,000 objects of 1 kB",
];
const WITHOUT_PEER = "embedded / BullMQ: enqueue and handle 100 B of text";

test("bench features: measures the selected rows, and names a missing peer", { timeout: 300_000 }, async () => {
  await using workplace = new Workplace();
  const only = `^(${[...ROWS, WITHOUT_PEER].join("|")})$`;
  const { rows, skipped } = await workplace.json<BenchReport>("bench", "features", "--quick", "--only", only);
  expect(rows.filter(({ ratio }) => ratio !== null).map(({ name }) => name)).toEqual(ROWS);
  expect(rows.filter(({ ratio }) => ratio === null).map(({ name }) => name)).toEqual([WITHOUT_PEER]);
  expect(skipped).toEqual(["BullMQ is not installed in the working directory (npm install bullmq ioredis)"]);
});

test.for([
  ["nothing like it", "matches no row"],
  ["(", "Unterminated group"],
] as const)("bench features: --only %s is refused", async ([pattern, message]) => {
  await using workplace = new Workplace();
  expect(await workplace.run("bench", "features", "--only", pattern)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});

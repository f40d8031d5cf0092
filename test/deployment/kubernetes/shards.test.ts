import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { runInProcess } from "../../support/run-in-process.ts";
import { ROOT } from "../../support/run-tool.ts";
import { withoutTimings } from "./support/without-timings.ts";

const workplace = new Workplace();
afterAll(() => workplace[Symbol.asyncDispose]());

test("shards: merged from files or from piped logs, in any order, they equal one run", { tags: ["full"] }, async () => {
  const words = ["sim", "--seeds", "1..5", "--minutes", "0.05", "--json"];
  const expected = withoutTimings((await runInProcess(workplace, ...words)).stdout);
  let logs = "";
  for (const index of [2, 0, 1]) {
    const { stdout, stderr } = await runInProcess(workplace, ...words, "--shard", `${index}/3`);
    writeFileSync(join(workplace.directory, `${index}.json`), stdout);
    logs += `${stderr}${stdout}`.replaceAll(/^(?=.)/gm, `[pod/simulation-${index}/shard] `);
  }
  const merged = await runInProcess(workplace, "sim", "--json", "--merge", "1.json", "2.json", "0.json", "1.json");
  expect(expected).toMatchObject({ ok: true, runs: 5 });
  expect(withoutTimings(merged.stdout)).toEqual(expected);
  expect(merged.stderr).toContain("counted once: shard 1 (1.json:1)");
  expect(withoutTimings((await workplace.pipe(logs, "sim", "--merge", "--json")).stdout)).toEqual(expected);
});

test("shards: a bug is reported by the merge as by one run, with its exit code", { tags: ["full"] }, async () => {
  const program = ["--import", "./test/replication/mutants/register.ts", "packages/cli/bin/kvorum.mjs"];
  // `npm run sim:mutant -- check-ignored` prints the seed that exposes this bug, which needs no particular timing.
  const runWithBug = (...words: readonly string[]) =>
    spawnSync(process.execPath, [...program, "sim", "--seeds", "2..3", "--json", ...words], {
      cwd: ROOT,
      env: { ...process.env, KVORUM_MUTANT: "check-ignored" },
      encoding: "utf8",
    }).stdout;
  writeFileSync(join(workplace.directory, "log"), runWithBug("--shard", "1/2") + runWithBug("--shard", "0/2"));
  const merged = await runInProcess(workplace, "sim", "--merge", "log", "--json");
  expect([merged.exitCode, withoutTimings(merged.stdout)]).toEqual([129, withoutTimings(runWithBug())]);
  expect((await runInProcess(workplace, "sim", "--merge", "log")).stdout).toMatch(
    /the last events:.*replay: npx kvorum sim/s,
  );
});

test.each([
  ["--shard 0/2", "needs --seeds"],
  ["--jobs 2", "needs --seeds"],
  ["--seeds 1..9 --shard 2/2", "counted from 0"],
  ["--seeds 1..2 --shard 0/3", "as many shards as seeds"],
  ["--merge none.json", "none.json cannot be read"],
  ["--merge .", ". cannot be read"],
  ["--merge /dev/null", "found no shard results"],
  ["--merge a --seeds 1..2", "cannot be used with"],
])("shards: kvorum sim %s is refused", async (words, reason) => {
  expect(await runInProcess(workplace, "sim", ...words.split(" "))).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(reason),
  });
});

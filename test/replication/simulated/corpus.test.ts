// The corpus: seeds that cover every rare situation.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { CORPUS_SEED_MAX, ROOT, sim } from "../../support/run-tool.ts";

interface CorpusResult {
  readonly ok: boolean;
  readonly runs: number;
  readonly failed: readonly { readonly failure: string }[];
  readonly probes: Readonly<Record<string, number>>;
}

test("corpus: every seed passes every check, and all rare situations are covered", { tags: ["full"] }, () => {
  const { ok, runs, failed, probes } = sim<CorpusResult>("--seeds", `1..${CORPUS_SEED_MAX}`);
  expect(failed.map(({ failure }) => failure)).toEqual([]);
  expect(Object.entries(probes).filter(([, hits]) => hits === 0)).toEqual([]);
  expect([ok, runs]).toEqual([true, CORPUS_SEED_MAX]);
});

test("corpus: the first seeds pass every check", () => {
  expect(sim<CorpusResult>("--seeds", "1..10")).toMatchObject({ failed: [], ok: true, runs: 10 });
});

test("corpus: the result does not depend on the process or on the number of jobs", { tags: ["full"] }, () => {
  const resultOf = (jobs: string) => ({ ...sim<CorpusResult>("--seeds", "1..4", "--jobs", jobs), wallMs: 0 });
  expect(resultOf("2")).toEqual({ ...resultOf("1"), runs: 4 });
});

test("corpus: an interrupted range does not pass, and says where to resume", async () => {
  const command = ["packages/cli/bin/kvorum.mjs", "sim", "--seeds", "1..1000", "--jobs", "1", "--json"];
  const child = spawn(process.execPath, command, { cwd: ROOT });
  await once(child.stderr, "readable");
  child.kill("SIGINT");
  const [stdout, stderr, [exitCode]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  expect([exitCode, JSON.parse(stdout)]).toEqual([1, { interrupted: true }]);
  expect(stderr).toMatch(/of 1000 done, 0 failed; resume with --seeds \d+\.\.1000/);
});

test("corpus: operator sequences keep the four properties, and reach every check", { tags: ["full"] }, () => {
  expect(sim<CorpusResult>("--operator", "--seeds", "1..500")).toMatchObject({
    failed: [],
    probesMissed: [],
    runs: 500,
  });
});

// No wait on virtual time overtakes a worker, and no worker stops the clock for good: in scripts and in tests, for each kind of worker.
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { PROGRAM, Project, type Runtime } from "./project.ts";

/** By the names of worker-programs/cases.mjs: the result, and the virtual time that it takes. */
type Cases = Readonly<Record<string, string>>;

const CASES: Cases = {
  "short-lived": "150 after 0",
  pool: "150,1,80,2 after 0",
  "a listener's message and timer": "150 after 10",
  "idle pool": "slept after 1000",
  sleep: "done after 0",
  error: "failed after 0",
  close: "done after 10",
  "close while another computes": "500,done after 0",
  terminate: "stopped after 10",
  port: "echo after 0",
};

/** These need a probe in the worker. */
const PROBED_CASES: Cases = {
  progress: "done after 0",
  "never answers": "timed out after 5000",
  asynchronous: "done after 0",
  blocked: "done after 10",
};

/** A seed repeats a script, so its results come in the order of the requests. */
const SCRIPT_CASES: Cases = { order: "150,1 after 0" };

function projectOf(runtime: Runtime, kind: "threads" | "web", caseNames: readonly string[]): Project {
  const shared = ["app.mjs", "cases.mjs", "script.mjs", "test.mjs", "worker.mjs"];
  const programs = [...shared, `${kind}/create-worker.mjs`, `${kind}/parent-port.mjs`].map((path) => [
    basename(path),
    readFileSync(join(import.meta.dirname, "worker-programs", path), "utf8"),
  ]);
  return new Project({
    ...(runtime === "deno" && { "deno.json": "{}" }),
    ...Object.fromEntries(programs),
    "case-names.mjs": `export const CASE_NAMES = ${JSON.stringify(caseNames)};`,
  }).install();
}

const expectedOf = (cases: Cases): string[] => Object.entries(cases).map(([name, result]) => `${name}: ${result}`);
const observedIn = (stderr: string): string[] => stderr.match(/(?<=^= ).*/gm) ?? [];

async function runScript(project: Project): Promise<{ observed: string[]; problems: string[] }> {
  const { stdout, stderr, exitCode } = await project.run(["node", PROGRAM, "run", "script.mjs", "--on=sim", "--json"]);
  expect(exitCode, stderr).toBeLessThan(2);
  const { checks = [], warnings = [] }: Report = JSON.parse(stdout);
  const failures = checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
  return { observed: observedIn(stderr), problems: [...failures, ...warnings.filter((it) => /real time/.test(it))] };
}

for (const [worker, runtime, kind, cases] of [
  ["node:worker_threads on Node", "node", "threads", { ...CASES, ...PROBED_CASES }],
  ["a web worker on Deno", "deno", "web", { ...CASES, ...PROBED_CASES }],
  ["node:worker_threads on Deno", "deno", "threads", CASES],
] as const) {
  test(`${worker}: in a script`, async () => {
    using project = projectOf(runtime, kind, Object.keys({ ...SCRIPT_CASES, ...cases }));
    expect(await runScript(project)).toEqual({ observed: expectedOf({ ...SCRIPT_CASES, ...cases }), problems: [] });
  });

  test(`${worker}: in a test, during advance()`, async () => {
    using project = projectOf(runtime, kind, Object.keys(cases));
    const { stderr } = await project.run([runtime, ...(runtime === "deno" ? ["run", "-A"] : []), "test.mjs"]);
    expect(observedIn(stderr), stderr).toEqual(expectedOf(cases));
  });

  test(`${worker}: a script names a worker whose sleep a timeout has overtaken`, { tags: ["full"] }, async () => {
    using project = projectOf(runtime, kind, ["long sleep"]);
    expect((await runScript(project)).problems).toContainEqual(expect.stringContaining("it waited for a worker"));
  });
}

test("a timeout ends an endless computation, and a script names the worker", { tags: ["full"] }, async () => {
  using project = projectOf("node", "threads", ["long computation"]);
  expect(await runScript(project)).toEqual({
    observed: ["long computation: timed out after 5000"],
    problems: expect.arrayContaining([expect.stringContaining("it waited for a worker (worker.mjs)")]),
  });
});

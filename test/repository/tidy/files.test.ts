// Conventions for all files that can be checked automatically.
import { existsSync } from "node:fs";
import { dirname, join, matchesGlob } from "node:path";
import { expect, test } from "vitest";
import { QUICK_FILES } from "../../support/test-files.ts";
import { codeOf, findings, mustReadFiles, REPOSITORY_DIRECTORY } from "./source-files.ts";

const LONG_FILE_LINES = 450;

/** Never add a file here: split it by its jobs. A listed file has no limit, so that no change has to cut a fragment from it. */
const LONG_FILES = [
  "packages/applications/races/src/run/run.ts",
  "packages/client/sdk/src/remote/remote-submitter.ts",
  "packages/core/replica/src/failover/epoch-coordinator.ts",
  "packages/core/replica/src/requests/router.ts",
  "packages/core/replica/src/roles/voter-role.ts",
  "packages/core/replica/src/shipping/source-follower.ts",
  "packages/node/src/start-node.ts",
  "packages/scenarios/sampling/src/load/backlogs.ts",
  "packages/server/storage/src/lmdb/state-store.ts",
  "packages/server/storage/src/testing/state-store-contract.ts",
  "packages/server/transport/src/grpc/grpc-server.slow.test.ts",
  "packages/simulation/cluster/src/simulated/sim-datacenter.ts",
  "packages/tools/fault-search/src/run/run.ts",
  "test/scenarios/simulated/scripts.test.ts",
];

const isSource = (path: string): boolean => /^(?:packages\/.+\/(?:src|bin)|test|tools)\/.*\.(?:tsx?|mjs)$/.test(path);
const sources = mustReadFiles(".", isSource);
const tests = sources.filter(({ path }) => path.endsWith(".test.ts"));
const documents = mustReadFiles(".", (path) => path.endsWith(".md"));

test("files: no new one is long, and one that has been split leaves the list", () => {
  const long = sources.filter(({ text }) => text.split("\n").length - 1 > LONG_FILE_LINES);
  expect(long.map(({ path }) => path).sort()).toEqual(LONG_FILES);
});

/** Test files are described by their titles; every other file needs a header comment. */
test("files: each says in its first line what it is", () => {
  const silent = sources.filter(
    ({ path, text }) => !/(?:\/index|\.test)\.ts$/.test(path) && !/^(?:#![^\n]*\n)?(?:\/\/|\/\*)/.test(text),
  );
  expect(silent.map(({ path }) => path)).toEqual([]);
});

test("files: names are kebab-case", () => {
  const odd = sources.filter(
    ({ path }) =>
      !/^[a-z0-9-]+(?:\.(?:property|bench|worker|config|d))?(?:(?:\.slow|\.heavy)?\.test)?\.(?:tsx?|mjs)$/.test(
        path.split("/").at(-1) ?? "",
      ),
  );
  expect(odd.map(({ path }) => path)).toEqual([]);
});

test("files: an index.ts is a list of exports and nothing else", () => {
  const indexes = sources.filter(({ path }) => path.endsWith("/src/index.ts"));
  const wrong = findings(indexes, ({ text }) =>
    codeOf(text)
      .split(";")
      .map((statement) => statement.trim())
      .filter((statement) => statement !== "" && !/^export\s+(?:type\s+)?\{[^}]*\}\s*from\s*""$/.test(statement)),
  );
  expect(indexes.length).toBeGreaterThan(0);
  expect(wrong).toEqual([]);
});

test("files: a TODO names the condition that ends it", () => {
  const unconditional = findings(sources, ({ path, text }) =>
    path === "test/repository/tidy/files.test.ts"
      ? []
      : [...text.matchAll(/\bTODO\b(?! when )[^\n]*/g)].map(([comment]) => comment),
  );
  expect(unconditional).toEqual([]);
});

test("tests: flat, and none is permanently skipped or focused", () => {
  const wrong = findings(tests, ({ text }) =>
    [...codeOf(text).matchAll(/(?:^|[^.\w])(?:describe[(.]|(?:test|it)\.(?:only|todo|skip)\()/g)].map(([use]) =>
      use.trim(),
    ),
  );
  expect(wrong).toEqual([]);
});

test("tests: a skipped one gives its reason, which skipIf and runIf cannot", () => {
  const wrong = findings(tests, ({ text }) => [...codeOf(text).matchAll(/\.(?:skipIf|runIf)\(/g)].map(([use]) => use));
  expect(wrong).toEqual([]);
});

test("tests: none sleeps; vi.waitFor polls for a condition", () => {
  expect(findings(tests, ({ text }) => findSleeps(text))).toEqual([]);
});

test("tests: a quick one is not tagged full, since `npm test` runs it regardless", () => {
  const quick = tests.filter(({ path }) => isQuick(path));
  expect(findings(quick, ({ text }) => findFullTags(text))).toEqual([]);
});

test("tests: the checks detect violations", () => {
  const sleeps = [
    'import { setTimeout as delay } from "node:timers/promises";',
    'import { setImmediate, setTimeout } from "node:timers/promises";',
    'import * as timers from "node:timers/promises";',
    "await new Promise((resolve) => setTimeout(resolve, 5));",
    "await sleep(5);",
  ];
  expect(sleeps.filter((text) => findSleeps(text).length === 0)).toEqual([]);
  expect(
    findSleeps(`import { setImmediate } from "node:timers/promises";\nconst program = \`\n${sleeps.join("\n")}\`;`),
  ).toEqual([]);
  const tag = "full";
  const tagged = [`test("a", { tags: ["${tag}"] });`, `test("a", { tags: "${tag}" });`, `// @module-${"tag"} ${tag}`];
  expect(tagged.filter((text) => findFullTags(text).length === 0)).toEqual([]);
  const paths = [
    "packages/a/src/b.test.ts",
    "test/a/faults/b.test.ts",
    "packages/a/src/b.slow.test.ts",
    "test/a/chaos/b.test.ts",
  ];
  expect(paths.map(isQuick)).toEqual([true, true, false, false]);
});

test("documents: every relative link resolves", () => {
  const broken = findings(documents, ({ path, text }) =>
    [...text.matchAll(/\]\(([^)\s#]+)(?:#[^)]*)?\)/g)]
      .map((match) => match[1] ?? "")
      .filter((target) => !/^[a-z]+:/.test(target))
      .filter((target) => !existsSync(join(REPOSITORY_DIRECTORY, dirname(path), target))),
  );
  expect(broken).toEqual([]);
});

/** Programs in template strings may sleep: they are a test's input. */
function findSleeps(text: string): readonly string[] {
  const imports = /^(?:(?:\/\/.*|import [^;]*;|)\n)*/.exec(`${text}\n`)?.[0] ?? "";
  return [
    ...(imports.match(
      /import [^;]*(?:\bsetTimeout\b|\bsetInterval\b|\bscheduler\b|\*)[^;]* from "node:timers\/promises"/g,
    ) ?? []),
    ...(codeOf(text).match(/new Promise\(\(?\w*\)?\s*=>\s*setTimeout|\bsleep\(/g) ?? []),
  ];
}

function findFullTags(text: string): readonly string[] {
  return text.match(/\btags: [^\n}]*"full"|@module-tag +full/g) ?? [];
}

function isQuick(path: string): boolean {
  const matches = (pattern: string): boolean => matchesGlob(path, pattern);
  return QUICK_FILES.include.some(matches) && !QUICK_FILES.exclude.some(matches);
}

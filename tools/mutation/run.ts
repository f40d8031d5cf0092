// npm run mutate -- FILE… [TEST…] [--OPTION…]: runs Stryker on the given source files, against the given tests or else the quick tests of
// their packages. npx fetches Stryker, because its 220 packages would slow down the set-up of every clone.
import { spawnSync } from "node:child_process";
import { globSync, rmSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";

const PACKAGES = ["core", "vitest-runner"].map((name) => `--package=@stryker-mutator/${name}@10.3.0`);

const { sources, tests, options = [] } = Object.groupBy(process.argv.slice(2), kindOf);
if (sources === undefined) {
  console.error("usage: npm run mutate -- FILE[:FIRST_LINE-LAST_LINE]… [TEST_FILE…] [--STRYKER_OPTION…]");
  process.exit(2);
}

// After Ctrl-C, Stryker must restore the sources before this process exits.
process.on("SIGINT", () => {});
const { status } = spawnSync(
  "npx",
  [
    "--yes",
    ...PACKAGES,
    "stryker",
    "run",
    "tools/mutation/stryker.config.json",
    "--mutate",
    sources.join(),
    ...options,
  ],
  { stdio: "inherit", env: { ...process.env, KVORUM_MUTATION_TESTS: JSON.stringify(tests ?? nearestTests(sources)) } },
);
// A test runner that Stryker ends after a timeout leaves its set-up file.
for (const file of globSync("stryker-setup-*.js")) {
  rmSync(file);
}
process.exit(status ?? 1);

function kindOf(argument: string): "sources" | "tests" | "options" {
  if (argument.startsWith("-")) {
    return "options";
  }
  return argument.endsWith(".test.ts") ? "tests" : "sources";
}

/** Patterns in the order in which they run: a mutant costs least if the first test kills it. */
function nearestTests(mutated: string[]): string[] {
  const files = mutated.map((source) => relative(".", source.replace(/:[\d:-]+$/, "")));
  const packageOf = (file: string): string =>
    relative(".", dirname(findPackageJSON(pathToFileURL(resolve(file))) ?? "."));
  return [
    ...files.map((file) => file.replace(/\.ts$/, ".test.ts")),
    ...files.map((file) => `${dirname(file)}/*.test.ts`),
    ...files.map((file) => `${packageOf(file)}/src/**/*.test.ts`),
  ];
}

// turbo reuses a task's result while its inputs are unchanged, so they must include every file that the task reads.
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { mustExist } from "@kvorum/base";
import { beforeAll, expect, test } from "vitest";
import { runProcess } from "../../support/run-process.ts";
import { REPOSITORY_DIRECTORY } from "../tidy/source-files.ts";

const TYPE_CHECKS = {
  "check:types": ".",
  "check:types:console": "packages/tools/console",
};
const TASKS = ["check:lint", ...Object.keys(TYPE_CHECKS)];

let tasks: readonly { readonly task: string; readonly inputs: object }[];

beforeAll(async () => {
  ({ tasks } = JSON.parse(await outputOf(...programOf("turbo/bin/turbo"), "run", ...TASKS, "--dry=json")));
});

test.for(Object.entries(TYPE_CHECKS))("turbo: %s has every file that the compiler reads", async ([task, project]) => {
  const listed = await outputOf(...programOf("typescript/bin/tsc"), "-p", project, "--listFilesOnly");
  const sources = listed.match(/^(?!.*node_modules).+/gm)?.map((file) => relative(REPOSITORY_DIRECTORY, file)) ?? [];
  const settings = ["package.json", "package-lock.json", "tsconfig.json", join(project, "tsconfig.json")];
  // A manifest says what its package's name resolves to.
  const manifests = sources
    .flatMap((file) => file.match(/^packages\/.+?(?=\/src\/)/) ?? [])
    .map((directory) => `${directory}/package.json`);
  expect(sources.length).toBeGreaterThan(100);
  expect(missingFrom(task, [...sources, ...settings, ...manifests])).toEqual([]);
});

test("turbo: check:lint has every file but the manual and its pictures", async () => {
  const files = (await outputOf("git", "ls-files")).match(/^(?!.*\.(?:md|png)$).+/gm) ?? [];
  expect(files).toContain("biome.json");
  expect(
    missingFrom(
      "check:lint",
      files.filter((file) => existsSync(join(REPOSITORY_DIRECTORY, file))),
    ),
  ).toEqual([]);
});

test.for(TASKS)("turbo: a change of the manual does not rerun %s", (task) => {
  expect(inputsOf(task).filter((file) => /\.(?:md|png)$/.test(file))).toEqual([]);
});

function missingFrom(task: string, files: readonly string[]): readonly string[] {
  const inputs = new Set(inputsOf(task));
  return files.filter((file) => !inputs.has(file.replaceAll("\\", "/")));
}

function inputsOf(name: string): readonly string[] {
  return Object.keys(
    mustExist(
      tasks.find(({ task }) => task === name),
      name,
    ).inputs,
  );
}

function programOf(path: string): readonly string[] {
  return [process.execPath, join(REPOSITORY_DIRECTORY, "node_modules", path)];
}

async function outputOf(...command: readonly string[]): Promise<string> {
  const env = { ...process.env, TURBO_TELEMETRY_DISABLED: "1", TURBO_NO_UPDATE_NOTIFIER: "1" };
  const { exitCode, stdout, stderr } = await runProcess(command, { cwd: REPOSITORY_DIRECTORY, env });
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

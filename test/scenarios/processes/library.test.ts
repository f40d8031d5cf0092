// Every file in scenarios/ loads and is listed in the manual. test/scenarios/simulated/scenarios.test.ts checks their expectations.

import { readFileSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { LIBRARY_DIRECTORY, libraryFiles } from "@kvorum/scenario/find";
import { loadScenarioFile } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import { expect, test } from "vitest";

const SCHEMA_LINE = "# yaml-language-server: $schema=./schema.json";

const FILES = libraryFiles().map((path) => ({ path, name: basename(path, extname(path)), file: basename(path) }));

test("library: it has scenarios in YAML and in TypeScript", () => {
  expect(new Set(FILES.map(({ path }) => extname(path)))).toEqual(new Set([".yaml", ".ts"]));
});

test.for(FILES)(
  "library: $file loads, is called as its file, and has a title, a description and expectations",
  async ({ path, name }) => {
    const { scenario, play } = await loadScenarioFile(path, importScripts);
    expect(scenario.name).toBe(name);
    expect(scenario.title).toBeTruthy();
    expect(scenario.description).toBeTruthy();
    expect(scenario.expectations).not.toEqual([]);
    expect(play !== null).toBe(extname(path) === ".ts");
  },
);

test.for(FILES.filter(({ path }) => extname(path) === ".yaml"))(
  "library: $file names its schema for editors",
  ({ path }) => {
    expect(readFileSync(path, "utf8").split("\n")[0]).toBe(SCHEMA_LINE);
  },
);

test("library: docs/guides/scenarios.md lists every scenario, and none that is not there", () => {
  const text = readFileSync(join(LIBRARY_DIRECTORY, "..", "docs", "guides", "scenarios.md"), "utf8");
  const listed = text.match(/(?<=^\|.* `)[a-z0-9-]+(?=`)/gm) ?? [];
  expect(listed.toSorted()).toEqual(FILES.map(({ name }) => name).sort());
});

// The published package is built from the root: what its manifest says has to agree with the packages that it is made of.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { mustReadFiles, REPOSITORY_DIRECTORY } from "./source-files.ts";

interface Manifest {
  readonly version: string;
  readonly dependencies: Readonly<Record<string, string>>;
  readonly exports: Readonly<Record<string, string>>;
}

const published = JSON.parse(readFileSync(join(REPOSITORY_DIRECTORY, "package.json"), "utf8")) as Manifest;
const packages = mustReadFiles("packages", (path) => path.endsWith("/package.json")).map(
  ({ text }) => JSON.parse(text) as Manifest,
);

const libraries = packages
  .flatMap(({ dependencies = {} }) => Object.entries(dependencies))
  .filter(([name]) => name !== "kvorum" && !name.startsWith("@kvorum/"));

test("published: its dependencies are libraries of its packages, in the same versions", () => {
  const installed = libraries.filter(([name]) => name in published.dependencies);
  expect(new Set(installed.map((entry) => entry.join("@")))).toEqual(
    new Set(Object.entries(published.dependencies).map((entry) => entry.join("@"))),
  );
});

test("published: ADR 1 lists every library, as installed or as bundled", () => {
  const record = readFileSync(join(REPOSITORY_DIRECTORY, "docs/internals/adr/0001-dependencies.md"), "utf8");
  const [installed = "", bundled = ""] = record.split("| Bundled |");
  const isListed = (name: string): boolean =>
    (name in published.dependencies ? installed : bundled).includes(`\`${name}\``);
  expect(libraries.filter(([name]) => !isListed(name))).toEqual([]);
});

test("published: what it exports is what `kvorum` exports in a clone", () => {
  const source = packages.find((manifest) => "./testcontainers" in (manifest.exports ?? {}));
  const subpaths = Object.keys(published.exports).filter((subpath) => subpath !== "./package.json");
  expect(subpaths).toEqual(Object.keys(source?.exports ?? {}));
});

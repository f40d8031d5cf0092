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

/** Only what the build puts in place of something that an older Node lacks. */
const ADDED_BY_THE_BUILD = ["@whatwg-node/disposablestack"];

test("published: it depends on the libraries of its packages, in the same versions, and on nothing else", () => {
  const libraries = packages
    .flatMap(({ dependencies = {} }) => Object.entries(dependencies))
    .filter(([name]) => name !== "kvorum" && !name.startsWith("@kvorum/"));
  const { dependencies } = published;
  const own = Object.entries(dependencies).filter(([name]) => !ADDED_BY_THE_BUILD.includes(name));
  expect(new Set(own.map((entry) => entry.join("@")))).toEqual(new Set(libraries.map((entry) => entry.join("@"))));
});

test("published: what it exports is what `kvorum` exports in a clone", () => {
  const source = packages.find((manifest) => "./testcontainers" in (manifest.exports ?? {}));
  const subpaths = Object.keys(published.exports).filter((subpath) => subpath !== "./package.json");
  expect(subpaths).toEqual(Object.keys(source?.exports ?? {}));
});

import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { providePrivateDirectory } from "./private-directory.ts";

const modeOf = (path: string): number => statSync(path).mode & 0o777;

test("providePrivateDirectory: a new directory is private and ignores itself, unlike its new parent", ({ skip }) => {
  skip(process.platform === "win32", "needs POSIX modes");
  const root = createTestDirectory();
  mkdirSync(join(root, "usual"));
  providePrivateDirectory(join(root, "parent", "data"));
  expect(modeOf(join(root, "parent", "data"))).toBe(0o700);
  expect(readFileSync(join(root, "parent", "data", ".gitignore"), "utf8")).toBe("*\n");
  expect(modeOf(join(root, "parent"))).toBe(modeOf(join(root, "usual")));
  expect(readdirSync(join(root, "parent"))).toEqual(["data"]);
});

test("providePrivateDirectory: an existing directory stays as it is", ({ skip }) => {
  skip(process.platform === "win32", "needs POSIX modes");
  const directory = createTestDirectory();
  chmodSync(directory, 0o775);
  providePrivateDirectory(directory);
  expect([modeOf(directory), readdirSync(directory)]).toEqual([0o775, []]);
});

test("providePrivateDirectory: a file is refused", () => {
  const path = join(createTestDirectory(), "file");
  writeFileSync(path, "");
  expect(() => providePrivateDirectory(path)).toThrow("EEXIST");
});

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { applyEdit } from "./mutant.ts";
import { MUTANTS } from "./mutants.ts";

const ROOT = join(import.meta.dirname, "../../..");

test("mutants: names are unique, and the tests that they name exist", () => {
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
  expect(
    MUTANTS.filter(({ killedBy }) => "test" in killedBy && !existsSync(join(ROOT, killedBy.test))).map(
      ({ name }) => name,
    ),
  ).toEqual([]);
});

test.each(MUTANTS)("mutant $name: the text that it replaces occurs exactly once in the source", ({ edits }) => {
  for (const edit of edits) {
    const source = readFileSync(join(ROOT, edit.file), "utf8");
    expect(applyEdit(source, edit)).not.toBe(source);
  }
});

test("mutant: text that occurs twice, or not at all, is rejected", () => {
  const edit = { file: "a.ts", find: "x", replace: "y" };
  expect(() => applyEdit("x x", edit)).toThrow(/2 times/);
  expect(() => applyEdit("z", edit)).toThrow(/0 times/);
  expect(applyEdit("a x b", edit)).toBe("a y b");
});

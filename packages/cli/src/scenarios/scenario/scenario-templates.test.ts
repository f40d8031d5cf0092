import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { libraryFiles } from "@kvorum/scenario/find";
import { expect, test } from "vitest";

test("every template and built-in scenario uses a temporary database", () => {
  const directory = join(import.meta.dirname, "templates");
  const files = [...readdirSync(directory).map((name) => join(directory, name)), ...libraryFiles()];
  expect(files.filter((file) => !/^ *temporaryDatabase: true/m.test(readFileSync(file, "utf8")))).toEqual([]);
});

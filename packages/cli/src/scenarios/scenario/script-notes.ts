// What a project needs before a new script runs and passes tsc. kvorum changes none of the project's files.
import { existsSync, readFileSync } from "node:fs";
import { dirname, extname, join } from "node:path";
import { shellWord } from "@kvorum/base";
import { shownPath } from "@kvorum/scenario/loading";

/** One line each; none if the project is ready. */
export function notesOnScript(file: string): readonly string[] {
  const directory = dirname(file);
  const hasTsconfig = findUpwards(directory, "tsconfig.json") !== undefined;
  const shown = shownPath(file);
  // Setting "type": "module" would also satisfy tsc, but change how the project's own files are loaded.
  if (hasTsconfig && extname(file) === ".ts" && isCommonJs(findUpwards(directory, "package.json"))) {
    const rename = `mv ${shellWord(shown)} ${shellWord(shown.replace(/ts$/, "mts"))}`;
    return [`this project is CommonJS; if tsc rejects the script's imports, make it an ES module: ${rename}`];
  }
  return [];
}

function findUpwards(directory: string, name: string): string | undefined {
  const path = join(directory, name);
  if (existsSync(path)) {
    return path;
  }
  return dirname(directory) === directory ? undefined : findUpwards(dirname(directory), name);
}

function isCommonJs(manifest: string | undefined): boolean {
  return manifest === undefined || !/"type"\s*:\s*"module"/.test(readFileSync(manifest, "utf8"));
}

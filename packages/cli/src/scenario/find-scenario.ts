// Resolves a scenario name to a local or bundled file.
import { existsSync, readdirSync } from "node:fs";
import { basename, extname, join, resolve } from "node:path";
import { KVORUM_FOLDER } from "@kvorum/runtime/files";

/** The directory of the bundled scenarios. */
export const LIBRARY_FOLDER: string = join(KVORUM_FOLDER, "scenarios");

/** Of scenarios that are programs. */
export const MODULE_SUFFIXES: readonly string[] = [".ts", ".js", ".mjs"];
const SUFFIXES = [".yaml", ...MODULE_SUFFIXES];
const BARE_NAME = /^[a-z0-9][a-z0-9-]*$/;

/**
 * Resolves to an absolute path: the path itself, or for a bare NAME the first of NAME.yaml, NAME.ts, NAME.js and
 * NAME.mjs, here, in scenarios/, or in the library. loadScenarioFile reports a missing file.
 */
export function findScenario(folder: string, name: string): string {
  const path = resolve(folder, name);
  if (!BARE_NAME.test(name)) {
    return path;
  }
  const folders = [folder, join(folder, "scenarios"), LIBRARY_FOLDER];
  const candidates = folders.flatMap((place) => SUFFIXES.map((suffix) => join(place, `${name}${suffix}`)));
  return candidates.find((candidate) => existsSync(candidate)) ?? path;
}

/** Valid arguments of `kvorum run` in `folder`: its scenario files, and the names of the bundled scenarios. */
export function knownScenarios(folder: string): readonly string[] {
  return [...readdirSync(folder).filter((file) => file.endsWith(".yaml")), ...libraryNames()];
}

/** The scenarios of the library, as they are called. */
export function libraryNames(): readonly string[] {
  return libraryFiles().map((file) => basename(file, extname(file)));
}

/** The files of the library, by name. */
export function libraryFiles(): readonly string[] {
  return readdirSync(LIBRARY_FOLDER)
    .filter((file) => SUFFIXES.some((suffix) => file.endsWith(suffix)))
    .toSorted()
    .map((file) => join(LIBRARY_FOLDER, file));
}

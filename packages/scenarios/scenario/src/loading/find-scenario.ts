// Resolves a scenario name to a local or bundled file.
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, extname, join, resolve } from "node:path";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { SCENARIO_RULES } from "../library/scenario-rules.ts";

/** The directory of the bundled scenarios. */
export const LIBRARY_DIRECTORY: string = join(KVORUM_DIRECTORY, "scenarios");

/** The suffixes of scenarios that are programs. */
export const MODULE_SUFFIXES: readonly string[] = [".ts", ".mts", ".js", ".mjs"];
const SUFFIXES = [".yaml", ...MODULE_SUFFIXES];
const BARE_NAME = /^[a-z0-9][a-z0-9-]*$/;

/**
 * Resolves to an absolute path: the path itself, or for a bare NAME the first of NAME.yaml, NAME.ts, NAME.js and
 * NAME.mjs, here, in scenarios/, or in the library. A file name that is not here may be in scenarios/, where `scenario new` puts it.
 * loadScenarioFile reports a missing file.
 */
export function findScenario(directory: string, name: string): string {
  const path = resolve(directory, name);
  if (!BARE_NAME.test(name)) {
    const created = join(directory, "scenarios", name);
    return basename(name) === name && !existsSync(path) && existsSync(created) ? created : path;
  }
  const directories = [directory, join(directory, "scenarios"), LIBRARY_DIRECTORY];
  const candidates = directories.flatMap((place) => SUFFIXES.map((suffix) => join(place, `${name}${suffix}`)));
  return candidates.find((candidate) => existsSync(candidate)) ?? path;
}

export const BUILT_IN_NAMES: readonly string[] = Object.keys(SCENARIO_RULES);

/** In a clone, the library's directory may also hold the user's own scenarios. */
export function isBuiltIn(file: string): boolean {
  return (
    BUILT_IN_NAMES.includes(basename(file, extname(file))) &&
    existsSync(file) &&
    dirname(realpathSync(file)) === realpathSync(LIBRARY_DIRECTORY)
  );
}

/** Valid arguments of `kvorum run` in `directory`: its scenario files, and the names of the bundled scenarios. */
export function knownScenarios(directory: string): readonly string[] {
  return [...readdirSync(directory).filter((file) => file.endsWith(".yaml")), ...libraryNames()];
}

/** The scenarios of the library, as they are called. */
export function libraryNames(): readonly string[] {
  return libraryFiles().map((file) => basename(file, extname(file)));
}

/** The files of the library, by name. */
export function libraryFiles(): readonly string[] {
  return readdirSync(LIBRARY_DIRECTORY)
    .filter((file) => SUFFIXES.some((suffix) => file.endsWith(suffix)))
    .toSorted()
    .map((file) => join(LIBRARY_DIRECTORY, file));
}

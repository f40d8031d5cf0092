// Where a Compose file finds kvorum's sources, from which it builds the image.
import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, sep } from "node:path";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";

/** Relative, so that the file works in every checkout of the project. */
export function buildContextIn(directory: string): string {
  const path = (relative(directory, findInstalledPath(directory) ?? KVORUM_DIRECTORY) || ".").replaceAll(sep, "/");
  return path.startsWith(".") || isAbsolute(path) ? path : `./${path}`;
}

/** pnpm and Deno link node_modules/kvorum to a directory whose name changes with the version. */
function findInstalledPath(directory: string): string | undefined {
  const path = join(directory, "node_modules", "kvorum");
  if (directory !== KVORUM_DIRECTORY && existsSync(path) && realpathSync(path) === KVORUM_DIRECTORY) {
    return path;
  }
  return dirname(directory) === directory ? undefined : findInstalledPath(dirname(directory));
}

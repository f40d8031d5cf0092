// Checks a long-running command's output directory up front, so that its result is not lost.
import { mkdtempSync, rmdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { noSuchPlace } from "./write-failure.ts";

/**
 * Creates nothing, so a failed command leaves no empty directory.
 * @param path absolute
 * @throws KvorumError invalid_argument — the path or a parent is not a directory, or is not writable
 */
export function requireOutputDirectory(path: string): void {
  let place = path;
  while (statSync(place, { throwIfNoEntry: false }) === undefined && dirname(place) !== place) {
    place = dirname(place);
  }
  if (!statSync(place).isDirectory()) {
    throw noSuchPlace(path, new Error(`${place} is not a directory`));
  }
  try {
    // Permissions are not enough: the file system may be read-only or virtual (/proc).
    rmdirSync(mkdtempSync(join(place, ".kvorum-trial-")));
  } catch (cause) {
    throw noSuchPlace(path, cause);
  }
}

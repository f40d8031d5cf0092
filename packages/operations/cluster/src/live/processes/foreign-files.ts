// A cluster overwrites and deletes files in its directory, so it starts only in one that holds nothing else.
import { readdirSync, statSync } from "node:fs";
import { KvorumError } from "@kvorum/base";

/** A fresh volume has lost+found, and hidden files such as .gitkeep are never touched. */
const HARMLESS_NAME = /^(?:\.|lost\+found$)/;

/**
 * What keeps `directory` from counting as empty, sorted; nothing if it does not exist.
 * @throws KvorumError invalid_argument — it is a file
 */
export function listForeignFiles(directory: string): readonly string[] {
  const stats = statSync(directory, { throwIfNoEntry: false });
  if (stats === undefined) {
    return [];
  }
  if (!stats.isDirectory()) {
    throw new KvorumError("invalid_argument", `nothing can be written to ${directory}: it is a file, not a directory`);
  }
  return readdirSync(directory)
    .filter((name) => !HARMLESS_NAME.test(name))
    .sort();
}

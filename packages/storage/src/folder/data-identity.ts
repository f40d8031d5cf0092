// Whose data a folder holds, in identity.json: written before any data. Only its format ever changes.
import { readFileSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { type DatacenterId, isError, KvorumError } from "@kvorum/base";
import { replaceFile } from "../disk/synced-file.ts";

/** A folder never changes hands: another datacenter's log would be another replica's promises. */
export interface DataIdentity {
  readonly cluster: string;
  readonly datacenter: DatacenterId;
}

/** 2: the log is in files. A release that knows only logs in LMDB refuses such a folder, where it would find none and begin a new one. */
const FORMAT_VERSION = 2;
const FORMAT_VERSION_LMDB_LOG = 1;

/** What a new folder must not hold: a database of LMDB's that is not ours, or anything that stands where our data goes. */
const FOREIGN_NAMES = /^(?:data\.mdb|log|state\.json|state-.*|branches)$/;

/**
 * Leaves the folder as it is.
 * @throws KvorumError data_mismatch — it belongs to another datacenter or program, or is of an unknown format
 */
export async function checkIdentity(directory: string, expected: DataIdentity): Promise<void> {
  const found = await readIdentity(directory);
  const wanted = identityText(expected);
  if (found !== undefined && found !== wanted && found !== identityText(expected, FORMAT_VERSION_LMDB_LOG)) {
    throw new KvorumError("data_mismatch", `${directory} belongs to ${found.trim()}, expected ${wanted.trim()}`, {
      details: { found, expected: wanted },
    });
  }
  if (found === undefined) {
    await checkNew(directory);
  }
}

/** Whether the directory is this datacenter's, and only releases with the log in LMDB have opened it. */
export function hasFirstFormat(directory: string, identity: DataIdentity): boolean {
  try {
    return readFileSync(pathIn(directory), "utf8") === identityText(identity, FORMAT_VERSION_LMDB_LOG);
  } catch {
    return false; // opening the directory reports what is wrong with it
  }
}

/** Other files beside ours are nobody's harm. */
async function checkNew(directory: string): Promise<void> {
  // The lock is taken before the identity is written.
  const hasOnlyLock = await readdir(join(directory, "log")).then(
    (names) => names.every((name) => name === "holder"),
    () => false,
  );
  const names = (await readdir(directory))
    .filter((name) => FOREIGN_NAMES.test(name) && !(name === "log" && hasOnlyLock))
    .sort();
  // Another process may have created the folder since the caller looked.
  if (names.length > 0 && (await readIdentity(directory)) === undefined) {
    const what = names.includes("data.mdb")
      ? "an LMDB database of another program"
      : "something else where kvorum's data goes";
    throw new KvorumError("data_mismatch", `${directory} holds ${what} (${names.join(", ")}); name another folder`);
  }
}

/** The file as it is; undefined in a folder that has none yet. */
export async function readIdentity(directory: string): Promise<string | undefined> {
  try {
    return await readFile(pathIn(directory), "utf8");
  } catch (error) {
    if (isError(error) && "code" in error && error.code === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

/** Resolves once the file is on disk, whole and of today's format: earlier releases refuse the folder from then on. */
export async function writeIdentity(directory: string, identity: DataIdentity): Promise<void> {
  const text = identityText(identity);
  if ((await readIdentity(directory)) !== text) {
    await replaceFile(pathIn(directory), text);
  }
}

function identityText({ cluster, datacenter }: DataIdentity, formatVersion = FORMAT_VERSION): string {
  return `${JSON.stringify({ formatVersion, cluster, datacenter })}\n`;
}

function pathIn(directory: string): string {
  return join(directory, "identity.json");
}

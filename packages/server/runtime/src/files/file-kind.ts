// Detects file types by their signature, to name a wrong file given in place of text or a backup.
import { KvorumError } from "@kvorum/base";

type Kind = readonly [signature: string, what: string];

const BACKUP: Kind = ['{"kvorum":"backup"', "a backup of a cluster (kvorum restore reads it)"];
const EXPORT: Kind = ['{"kvorum":"records"', "an export (kvorum import reads it)"];
const SQLITE: Kind = ["SQLite format 3\0", "a SQLite database (kvorum import --from-deno reads one of Deno KV)"];
const STORE: Kind = ["kvorum store ", "an embedded store (kvorum export --embedded reads it)"];
const LOG: Kind = ["kvorumlog", "the write-ahead log of a datacenter or an embedded store"];
const NEITHER: readonly Kind[] = [
  SQLITE,
  ["PK\u0003\u0004", "a ZIP archive, or a document of an office program"],
  ["(\u00b5/\u00fd", "compressed with Zstandard (decompress it with unzstd)"],
  ["\u00fd7zXZ", "compressed with xz (decompress it with unxz)"],
  ["BZh", "compressed with bzip2 (decompress it with bunzip2)"],
];

/** Enough bytes to distinguish all types. */
export const FILE_BEGINNING_BYTES = 24;

/** @throws KvorumError invalid_argument — it is a file of another kind */
export function assertText(beginning: Uint8Array, name: string): void {
  refuse([BACKUP, ...NEITHER], beginning, `${name} is not text: it is`);
}

/**
 * A corrupt backup may pass: its checksums detect that.
 * @throws KvorumError invalid_argument — the file is of another type
 */
export function assertBackup(beginning: Uint8Array, name: string): void {
  refuse([EXPORT, ...NEITHER], beginning, `${name} is not a backup: it is`);
}

/** @throws KvorumError invalid_argument — it holds data that no output may overwrite */
export function assertReplaceable(beginning: Uint8Array, name: string): void {
  refuse([BACKUP, SQLITE, STORE, LOG], beginning, `${name} was not overwritten: it is`);
}

function refuse(kinds: readonly Kind[], beginning: Uint8Array, problem: string): void {
  const letters = Buffer.from(beginning.subarray(0, FILE_BEGINNING_BYTES)).toString("latin1");
  const found = kinds.find(([signature]) => letters.startsWith(signature));
  if (found !== undefined) {
    throw new KvorumError("invalid_argument", `${problem} ${found[1]}`);
  }
}

export function isGzip(beginning: Uint8Array): boolean {
  return beginning[0] === 0x1f && beginning[1] === 0x8b;
}

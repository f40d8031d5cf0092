// Validates LMDB's file before opening it, because lmdb-js 3.5.6 crashes on a non-LMDB file (SIGSEGV, measured). Checks
// the two meta pages (mdb.c, MDB_meta).
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { codeOf, KvorumError } from "@kvorum/base";
import { PAGE_SIZE_BYTES } from "../limits.ts";

export const DATA_FILE = "data.mdb";

const META_PAGES = 2;
const MAGIC = 0xbeefc0de;
const FORMAT_VERSION = 2;
/** Byte positions within a meta page; little-endian, as LMDB writes on every machine that kvorum runs on. */
const FIELD_OFFSETS = { magic: 24, version: 28, pageSize: 48, lastPage: 144, transaction: 152 } as const;

/**
 * Skips a missing or empty file, which LMDB creates.
 * @throws KvorumError data_corrupt — not an LMDB file, or a different page size
 */
export function checkDataFile(path: string): void {
  const file = openIfThere(path);
  if (file === undefined) {
    return;
  }
  try {
    if (fstatSync(file).size > 0) {
      checkMetaPages(path, readMetaPages(file));
    }
  } finally {
    closeSync(file);
  }
}

/**
 * Whether the file is missing, or ends before its last page: reading that page would end the process with SIGBUS. LMDB may leave
 * freed pages at the end unwritten, but the files of states and checkpoints are padded past them, and branches are never deleted.
 */
export function isCutShort(path: string): boolean {
  const file = openIfThere(path);
  if (file === undefined) {
    return true;
  }
  try {
    const pages = new DataView(readMetaPages(file).buffer);
    const field = (page: number, offset: number): number =>
      Number(pages.getBigUint64(page * PAGE_SIZE_BYTES + offset, true));
    const newest = field(1, FIELD_OFFSETS.transaction) > field(0, FIELD_OFFSETS.transaction) ? 1 : 0;
    return fstatSync(file).size < Math.max(META_PAGES, field(newest, FIELD_OFFSETS.lastPage) + 1) * PAGE_SIZE_BYTES;
  } finally {
    closeSync(file);
  }
}

function checkMetaPages(path: string, bytes: Uint8Array): void {
  for (let i = 0; i < META_PAGES; i++) {
    const page = new DataView(bytes.buffer, i * PAGE_SIZE_BYTES, PAGE_SIZE_BYTES);
    const magic = page.getUint32(FIELD_OFFSETS.magic, true);
    const version = page.getUint32(FIELD_OFFSETS.version, true);
    const pageSizeBytes = page.getUint32(FIELD_OFFSETS.pageSize, true);
    if (magic !== MAGIC || version !== FORMAT_VERSION || pageSizeBytes !== PAGE_SIZE_BYTES) {
      const found = `magic ${magic.toString(16)}, version ${version}, page size ${pageSizeBytes}`;
      throw new KvorumError("data_corrupt", `${path} is not an LMDB file with page size ${PAGE_SIZE_BYTES}: ${found}`);
    }
  }
}

/** Bytes past the end of the file read as zero, which is never a valid magic number. */
export function readMetaPages(file: number): Uint8Array {
  const bytes = new Uint8Array(META_PAGES * PAGE_SIZE_BYTES);
  readSync(file, bytes, { position: 0 });
  return bytes;
}

function openIfThere(path: string): number | undefined {
  try {
    return openSync(path, "r");
  } catch (error) {
    if (codeOf(error) === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

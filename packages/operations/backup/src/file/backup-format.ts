// The backup file format: a fixed-size header, then the rows of a replica's state in chunks.
//
//   header   JSON padded with spaces; its CRC-32 in the last four bytes
//   chunk    u32 bytes of the rows · u32 their CRC-32 · rows, each: table · key · value, with their lengths as varints
//
// The header is written last, so an incomplete file has none. It holds the row and chunk counts and the chained
// checksum of all chunks, so a flipped bit is detected anywhere.
import { crc32 } from "node:zlib";
import {
  ByteReader,
  ByteWriter,
  createEpoch,
  createLogIndex,
  createTerm,
  createWallMs,
  KvorumError,
  parseDatacenterId,
} from "@kvorum/base";
import { createVersionstamp, POSITION_MAX, versionstampToHex } from "@kvorum/keyspace";
import { isStateTable, type StatePosition, type StateRow } from "@kvorum/protocol";
import { z } from "zod";
import { BACKUP_HEADER_BYTES } from "../limits.ts";

const BACKUP_VERSION = 1;
const CHECKSUM_BYTES = 4;
/** The name of a table and three lengths. */
const ROW_HEAD_BYTES_MAX = 24;
const UINT32_MAX = 0xffff_ffff;

const count = z.number().int().min(0);
const headerSchema = z.object({
  kvorum: z.literal("backup"),
  version: z.literal(BACKUP_VERSION),
  /** The source cluster. */
  cluster: z.string(),
  datacenter: z.string().transform(parseDatacenterId),
  takenAt: z.string(),
  /** The last commit that is in it. */
  versionstamp: z.string(),
  /** Epoch of the last applied log entry. */
  epoch: count.transform(createEpoch),
  index: count.transform(createLogIndex),
  term: count.transform(createTerm),
  leaderTimeMs: z.number().transform(createWallMs),
  /** The destinations to which the cluster was archived. Release 0.4 and earlier neither write nor read it. */
  archives: z.string().array().readonly().default([]),
  rows: count,
  chunks: count,
  /** Size of the whole file. */
  bytes: count,
  /** The checksums of all chunks, chained. */
  checksum: count.max(UINT32_MAX),
});

export type BackupHeader = Readonly<z.output<typeof headerSchema>>;
export type BackupMetadata = Omit<BackupHeader, "kvorum" | "version">;

export interface BackupChunk {
  readonly rows: readonly StateRow[];
  /** Of the rows. */
  readonly checksum: number;
}

/** Bytes before the rows of a chunk. */
export const CHUNK_HEAD_BYTES = 8;

/** The part of the metadata that says which state a backup holds. */
export function describeState(
  position: StatePosition,
  takenAtMs: number,
): Omit<BackupMetadata, "rows" | "chunks" | "bytes" | "checksum"> {
  const { cluster, datacenter, epoch, index, term, leaderTimeMs, archives } = position;
  const takenAt = new Date(takenAtMs).toISOString();
  // As in a read's provenance: covers every commit of the entry.
  const versionstamp = versionstampToHex(createVersionstamp({ epoch, index, position: POSITION_MAX }));
  return { cluster, datacenter, takenAt, versionstamp, epoch, index, term, leaderTimeMs, archives };
}

export function encodeHeader(facts: BackupMetadata): Uint8Array {
  const block = Buffer.alloc(BACKUP_HEADER_BYTES, " ");
  const text = Buffer.from(`${JSON.stringify({ kvorum: "backup", version: BACKUP_VERSION, ...facts })}\n`);
  if (text.length > BACKUP_HEADER_BYTES - CHECKSUM_BYTES) {
    // A long list of archives must not fail the backup. One entry is enough to show that the cluster was archived, so the list is shortened.
    if (facts.archives.length > 0) {
      return encodeHeader({ ...facts, archives: facts.archives.slice(0, -1) });
    }
    throw new KvorumError("internal", `a backup's header has ${text.length} bytes, more than its reserved size`);
  }
  block.set(text);
  const checked = block.subarray(0, -CHECKSUM_BYTES);
  block.writeUInt32BE(crc32(checked), checked.length);
  return block;
}

/** @throws KvorumError data_corrupt — not the header of a complete backup in a supported format */
export function decodeHeader(block: Uint8Array): BackupHeader {
  const bytes = Buffer.from(block);
  const checked = bytes.subarray(0, -CHECKSUM_BYTES);
  if (bytes.length !== BACKUP_HEADER_BYTES || bytes.readUInt32BE(checked.length) !== crc32(checked)) {
    throw new KvorumError("data_corrupt", "it has no header of a complete backup");
  }
  const parsed = headerSchema.safeParse(JSON.parse(checked.toString()));
  if (!parsed.success) {
    throw new KvorumError("data_corrupt", `this version reads backups of version ${BACKUP_VERSION} only`, {
      cause: parsed.error,
    });
  }
  return parsed.data;
}

export function encodeChunk({ rows, checksum }: BackupChunk): Uint8Array {
  // Sized once: growing would copy the chunk several times.
  const bytesMax = rows.reduce((sum, { key, value }) => sum + ROW_HEAD_BYTES_MAX + key.length + value.length, 0);
  const writer = new ByteWriter(CHUNK_HEAD_BYTES + bytesMax);
  writer.uint32(0);
  writer.uint32(checksum);
  for (const { table, key, value } of rows) {
    writer.string(table);
    writer.bytes(key);
    writer.bytes(value);
  }
  const bytes = writer.take();
  new DataView(bytes.buffer, bytes.byteOffset).setUint32(0, bytes.length - CHUNK_HEAD_BYTES);
  return bytes;
}

/** Sizes and checksum of the chunk that begins with these CHUNK_HEAD_BYTES bytes. */
export function decodeChunkHead(head: Uint8Array): { readonly bytes: number; readonly checksum: number } {
  const reader = new ByteReader(head, { what: "head of a chunk", code: "data_corrupt" });
  return { bytes: reader.uint32(), checksum: reader.uint32() };
}

/** The rows are views of `body`. @throws KvorumError data_corrupt — the bytes are not a valid chunk */
export function decodeRows(body: Uint8Array): readonly StateRow[] {
  const reader = new ByteReader(body, { what: "rows of a backup", code: "data_corrupt" });
  const rows: StateRow[] = [];
  while (reader.remaining > 0) {
    const table = reader.string();
    if (!isStateTable(table)) {
      throw new KvorumError(
        "data_corrupt",
        `a row of the backup is in table ${JSON.stringify(table)}, which this release does not know`,
      );
    }
    rows.push({ table, key: reader.bytes(), value: reader.bytes() });
  }
  return rows;
}

// Writes and reads a base: a backup in parts.
import { gunzipSync } from "node:zlib";
import { concatBytes, KvorumError } from "@kvorum/base";
import type { StateChunk, StatePosition } from "@kvorum/protocol";
import { CHAIN_START, chainChecksum, checksumOfRows } from "@kvorum/replica";
import {
  type BackupChunk,
  CHUNK_HEAD_BYTES,
  decodeChunkHead,
  decodeHeader,
  decodeRows,
  describeState,
  encodeChunk,
  encodeHeader,
} from "../file/backup-format.ts";
import { ARCHIVE_PART_BYTES, BACKUP_HEADER_BYTES } from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { compress, objectName, type Point, readObject, timeOf } from "./archive-format.ts";

export interface Base extends Point {
  /** The prefix of its objects. */
  readonly name: string;
  readonly takenAtMs: number;
  readonly parts: number;
}

interface BaseSource {
  readonly history: string;
  readonly takenAtMs: number;
  readonly chunks: AsyncIterable<StateChunk>;
  /** Awaited before the header is written. If it throws, the base stays unfinished. */
  readonly confirm: (position: StatePosition) => Promise<void>;
}

/** @throws KvorumError data_corrupt — the chunks are damaged or incomplete; any error of the chunks or the store */
export async function writeBase(
  store: ObjectStore,
  { history, takenAtMs, chunks, confirm }: BaseSource,
): Promise<Base> {
  const totals = { rows: 0, chunks: 0, bytes: BACKUP_HEADER_BYTES, checksum: CHAIN_START as number };
  let position: StatePosition | null = null;
  let parts = 0;
  let pendingBytes = 0;
  const pending: Uint8Array[] = [];
  for await (const chunk of chunks) {
    position ??= chunk.position;
    totals.checksum = chainChecksum(totals.checksum, chunk.checksum);
    if (
      position === null ||
      checksumOfRows(chunk.rows) !== chunk.checksum ||
      totals.checksum !== chunk.chainedChecksum
    ) {
      throw new KvorumError("data_corrupt", `chunk ${totals.chunks} of the state fails its checksum`);
    }
    const bytes = encodeChunk(chunk);
    pending.push(bytes);
    pendingBytes += bytes.length;
    totals.rows += chunk.rows.length;
    totals.chunks += 1;
    totals.bytes += bytes.length;
    const { epoch, index } = position;
    const name = objectName(history, "bases", [epoch, index, timeOf(position), takenAtMs]);
    if (pendingBytes >= ARCHIVE_PART_BYTES || chunk.isLast) {
      await store.create(`${name}/part-${parts++}`, compress(concatBytes(pending.splice(0))));
      pendingBytes = 0;
    }
    if (chunk.isLast) {
      await confirm(position);
      // The node may not have had this archiver's first report yet.
      const archives = [...new Set([store.destination, ...position.archives])];
      const header = { ...describeState(position, takenAtMs), archives, ...totals };
      await store.create(`${name}/header-${parts}`, encodeHeader(header));
      return { name, epoch, index, atMs: timeOf(position), takenAtMs, parts };
    }
  }
  throw new KvorumError("data_corrupt", `the state ended after ${totals.chunks} chunks, before its last one`);
}

/** @throws KvorumError data_corrupt — names the object that is missing or damaged */
export async function* readBase(
  store: ObjectStore,
  base: Base,
): AsyncGenerator<BackupChunk & { readonly fraction: number }> {
  const header = await readObject(store, headerNameOf(base), decodeHeader);
  let chunks = 0;
  let checksum: number = CHAIN_START;
  for (const name of partNamesOf(base)) {
    for (const chunk of await readObject(store, name, decodePart)) {
      checksum = chainChecksum(checksum, chunk.checksum);
      yield { ...chunk, fraction: ++chunks / header.chunks };
    }
  }
  if (checksum !== header.checksum || header.index !== base.index) {
    throw new KvorumError("data_corrupt", `the parts of ${base.name} in ${store.location} do not match its header`, {
      details: { object: base.name },
    });
  }
}

/** @throws as readBase */
export async function verifyBase(store: ObjectStore, base: Base, signal: AbortSignal): Promise<void> {
  for await (const _chunk of readBase(store, base)) {
    signal.throwIfAborted();
  }
}

export function headerNameOf({ name, parts }: Base): string {
  return `${name}/header-${parts}`;
}

export function partNamesOf({ name, parts }: Base): readonly string[] {
  return Array.from({ length: parts }, (_, part) => `${name}/part-${part}`);
}

export function decodePart(compressed: Uint8Array): readonly BackupChunk[] {
  const plain = gunzipSync(compressed);
  const part = new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
  const chunks: BackupChunk[] = [];
  for (let offset = 0; offset < part.length;) {
    const { bytes, checksum } = decodeChunkHead(part.subarray(offset, offset + CHUNK_HEAD_BYTES));
    offset += CHUNK_HEAD_BYTES + bytes;
    const rows = decodeRows(part.subarray(offset - bytes, offset));
    if (checksumOfRows(rows) !== checksum) {
      throw new KvorumError("data_corrupt", `the rows of its chunk ${chunks.length} fail their checksum`);
    }
    chunks.push({ rows, checksum });
  }
  return chunks;
}

// Reads a backup file as untrusted input: every row is verified before it is returned.
import { createReadStream } from "node:fs";
import { type FileHandle, open, stat } from "node:fs/promises";
import { addAbortSignal, type Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { codeOf, KvorumError } from "@kvorum/base";
import { CHAIN_START, chainChecksum, checksumOfRows } from "@kvorum/replica";
import { assertBackup, FILE_BEGINNING_BYTES, isGzip, STDIN_PATHS, writeFailure } from "@kvorum/runtime/files";
import { BACKUP_CHUNK_BYTES_MAX, BACKUP_HEADER_BYTES } from "../limits.ts";
import {
  type BackupChunk,
  type BackupHeader,
  CHUNK_HEAD_BYTES,
  decodeChunkHead,
  decodeHeader,
  decodeRows,
} from "./backup-format.ts";
import { openSpool } from "./spool.ts";

export class Backup implements AsyncDisposable {
  readonly header: BackupHeader;
  readonly #file: string;
  readonly #handle: FileHandle;

  private constructor(file: string, handle: FileHandle, header: BackupHeader) {
    this.#file = file;
    this.#handle = handle;
    this.header = header;
  }

  /**
   * @param file may be a pipe, and compressed
   * @throws KvorumError invalid_argument — there is no such file; data_corrupt — its header or size is not what was written
   */
  static async open(file: string, signal?: AbortSignal): Promise<Backup> {
    const handle = await openSeekable(file, signal);
    try {
      assertBackup(await readBeginning(handle), file);
      const header = decodeHeader(await readAt(handle, 0, BACKUP_HEADER_BYTES));
      const { size } = await handle.stat();
      if (size !== header.bytes) {
        throw new KvorumError("data_corrupt", `it has ${size} bytes, ${header.bytes} were written`);
      }
      return new Backup(file, handle, header);
    } catch (error) {
      await handle.close();
      throw refusalOf(file, error);
    }
  }

  /** In the order in which the rows were read. @throws KvorumError data_corrupt — at the first corrupt chunk */
  async *chunks(): AsyncGenerator<BackupChunk> {
    try {
      yield* this.#checkedChunks();
    } catch (error) {
      throw refusalOf(this.#file, error);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#handle.close();
  }

  async *#checkedChunks(): AsyncGenerator<BackupChunk> {
    const { header } = this;
    let offset = BACKUP_HEADER_BYTES;
    let chained: number = CHAIN_START;
    let rows = 0;
    for (let number = 0; number < header.chunks; number++) {
      const chunk = await this.#readChunk(offset, number);
      offset += CHUNK_HEAD_BYTES + chunk.bytes;
      chained = chainChecksum(chained, chunk.checksum);
      rows += chunk.rows.length;
      yield chunk;
    }
    if (offset !== header.bytes || chained !== header.checksum || rows !== header.rows) {
      throw new KvorumError("data_corrupt", `its ${header.chunks} chunks do not match its header`);
    }
  }

  async #readChunk(offset: number, number: number): Promise<BackupChunk & { readonly bytes: number }> {
    const { bytes, checksum } = decodeChunkHead(await readAt(this.#handle, offset, CHUNK_HEAD_BYTES));
    if (bytes > BACKUP_CHUNK_BYTES_MAX) {
      throw new KvorumError("data_corrupt", `chunk ${number} announces ${bytes} bytes, which exceeds the limit`);
    }
    const rows = decodeRows(await readAt(this.#handle, offset + CHUNK_HEAD_BYTES, bytes));
    if (checksumOfRows(rows) !== checksum) {
      throw new KvorumError("data_corrupt", `the rows of chunk ${number} fail their checksum`);
    }
    return { rows, checksum, bytes };
  }
}

async function openSeekable(file: string, signal: AbortSignal | undefined): Promise<FileHandle> {
  const handle = await openInput(file, signal);
  if (!isGzip(await readBeginning(handle))) {
    return handle;
  }
  const gunzip = createGunzip();
  // An error of either stream reaches the reader of `gunzip`.
  pipeline(handle.createReadStream({ start: 0 }), gunzip).catch(() => undefined);
  return await copyToSpool(gunzip, signal).catch((error: unknown) => {
    const isDamaged = error instanceof Error && String(codeOf(error)).startsWith("Z_");
    throw isDamaged
      ? refusalOf(file, new KvorumError("data_corrupt", `its gzip stream is damaged: ${error.message}`))
      : error;
  });
}

async function openInput(file: string, signal: AbortSignal | undefined): Promise<FileHandle> {
  if (STDIN_PATHS.includes(file)) {
    if (process.stdin.isTTY) {
      throw new KvorumError("invalid_argument", "standard input is a terminal: pipe a backup into it, or name a file");
    }
    return await copyToSpool(process.stdin, signal);
  }
  const refuse = (cause: unknown): never => {
    throw new KvorumError("invalid_argument", `the backup ${file} cannot be opened`, { cause });
  };
  const stats = await stat(file).catch(refuse);
  if (stats.isDirectory()) {
    throw new KvorumError("invalid_argument", `${file} is a directory: name the file of a backup`);
  }
  return stats.isFile() ? await open(file, "r").catch(refuse) : await copyToSpool(createReadStream(file), signal);
}

async function copyToSpool(source: Readable, signal: AbortSignal | undefined): Promise<FileHandle> {
  // An error before the loop starts would be uncaught. The loop throws it.
  source.on("error", () => undefined);
  const { handle, name } = await openSpool();
  try {
    for await (const bytes of signal === undefined ? source : addAbortSignal(signal, source)) {
      await handle.writeFile(bytes).catch((error: unknown) => {
        throw writeFailure(name, error);
      });
    }
    return handle;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

async function readBeginning(handle: FileHandle): Promise<Uint8Array> {
  return (await handle.read(new Uint8Array(FILE_BEGINNING_BYTES), 0, FILE_BEGINNING_BYTES, 0)).buffer;
}

/** @throws KvorumError data_corrupt — unexpected end of file */
async function readAt(handle: FileHandle, offset: number, length: number): Promise<Uint8Array> {
  const { buffer, bytesRead } = await handle.read(new Uint8Array(length), 0, length, offset);
  if (bytesRead !== length) {
    throw new KvorumError("data_corrupt", `it ends at byte ${offset + bytesRead}, ${offset + length} were expected`);
  }
  return buffer;
}

function refusalOf(file: string, error: unknown): KvorumError {
  const { code, message } = KvorumError.from(error);
  return code === "data_corrupt"
    ? new KvorumError("data_corrupt", `${file} is not a valid backup: ${message}`, { cause: error })
    : KvorumError.from(error);
}

// Writes a node's state stream to a backup file. The file appears under its final name only when complete.
import { write } from "node:fs";
import { promisify } from "node:util";
import { KvorumError } from "@kvorum/base";
import type { StateChunk, StatePosition } from "@kvorum/protocol";
import { CHAIN_START, chainChecksum, checksumOfRows } from "@kvorum/replica";
import { type OutputFile, openOutputFile, writeChunk, writeFailure } from "@kvorum/runtime/files";
import { BACKUP_HEADER_BYTES } from "../limits.ts";
import { type BackupMetadata, describeState, encodeChunk, encodeHeader } from "./backup-format.ts";
import { openSpool, type Spool } from "./spool.ts";

const writeAsync = promisify(write);

export interface BackupWriting {
  readonly chunks: AsyncIterable<StateChunk>;
  /** Names the file once the state's position is known. */
  readonly nameFor: (position: StatePosition) => string;
  /** Aborted: nothing is kept. */
  readonly signal: AbortSignal;
  readonly onProgress: (rows: number, rowsTotal: number) => void;
}

export interface WrittenBackup {
  readonly file: string;
  readonly facts: BackupMetadata;
}

/**
 * @throws KvorumError data_corrupt — the received data differs from what the node read
 * @throws KvorumError invalid_argument — the file cannot be created; disk_full, disk_failed
 * @throws any error of the chunk stream
 */
export async function writeBackup({ chunks, nameFor, signal, onProgress }: BackupWriting): Promise<WrittenBackup> {
  let draft: Draft | undefined;
  try {
    for await (const chunk of chunks) {
      signal.throwIfAborted();
      draft ??= Draft.begin(chunk, nameFor);
      await draft.add(chunk);
      onProgress(draft.rows, draft.rowsTotal);
    }
    if (draft === undefined) {
      throw new KvorumError("data_corrupt", "the node sent no state");
    }
    return await draft.finish(signal);
  } finally {
    await draft?.dispose();
  }
}

class Draft {
  readonly #file: string;
  readonly #output: OutputFile;
  /** Null: the output is seekable. */
  #spool: Spool | null = null;
  readonly #position: StatePosition;
  #chunks = 0;
  #bytes = BACKUP_HEADER_BYTES;
  #chained: number = CHAIN_START;
  #isWhole = false;
  rows = 0;

  private constructor(file: string, position: StatePosition) {
    this.#file = file;
    this.#output = openOutputFile(file, "w", { isPrivate: true });
    this.#position = position;
  }

  static begin({ position }: StateChunk, nameFor: BackupWriting["nameFor"]): Draft {
    if (position === null) {
      throw new KvorumError("data_corrupt", "the first chunk of the state has no log position");
    }
    return new Draft(nameFor(position), position);
  }

  get rowsTotal(): number {
    return this.#position.rows;
  }

  async add({ rows, checksum, chainedChecksum, isLast }: StateChunk): Promise<void> {
    this.#chained = chainChecksum(this.#chained, checksum);
    if (checksumOfRows(rows) !== checksum || this.#chained !== chainedChecksum) {
      throw new KvorumError("data_corrupt", `chunk ${this.#chunks} of the state fails its checksum`);
    }
    const bytes = encodeChunk({ rows, checksum });
    await this.#writeAt(this.#bytes, bytes);
    this.#bytes += bytes.length;
    this.#chunks += 1;
    this.rows += rows.length;
    this.#isWhole = isLast;
  }

  async finish(signal: AbortSignal): Promise<WrittenBackup> {
    if (!this.#isWhole) {
      throw new KvorumError("data_corrupt", `the state ended after ${this.#chunks} chunks, before its last one`);
    }
    const facts = this.#facts();
    await this.#writeAt(0, encodeHeader(facts));
    for await (const bytes of this.#spool?.handle.createReadStream({ start: 0, autoClose: false }) ?? []) {
      await writeChunk(this.#output, bytes, signal);
      signal.throwIfAborted();
    }
    await this.#output.close();
    return { file: this.#file, facts };
  }

  /** Keeps the file only if it was finished. */
  async dispose(): Promise<void> {
    await this.#output.abort();
    await this.#spool?.handle.close();
  }

  async #writeAt(offset: number, bytes: Uint8Array): Promise<void> {
    let fd = this.#output.seekableFd;
    if (fd === null) {
      this.#spool ??= await openSpool();
      fd = this.#spool.handle.fd;
    }
    try {
      // A nearly full disk causes short writes without an error.
      for (let done = 0; done < bytes.length;) {
        done += (await writeAsync(fd, bytes, done, bytes.length - done, offset + done)).bytesWritten;
      }
      if (this.#spool === null) {
        await this.#output.wrote(bytes.length);
      }
    } catch (error) {
      throw writeFailure(this.#spool?.name ?? this.#file, error);
    }
  }

  #facts(): BackupMetadata {
    return {
      ...describeState(this.#position, Date.now()),
      rows: this.rows,
      chunks: this.#chunks,
      bytes: this.#bytes,
      checksum: this.#chained,
    };
  }
}

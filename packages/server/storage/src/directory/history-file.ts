// The file `history` of a data directory: the node's history record, with a checksum.

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32Of, KvorumError } from "@kvorum/base";
import type { HistoryStore } from "@kvorum/replica";
import { replaceFile } from "../disk/synced-file.ts";

const CHECKSUM_BYTES = 4;

export class HistoryFile implements HistoryStore {
  readonly saved: Uint8Array | null;
  readonly #path: string;
  #lastWrite: Promise<unknown> = Promise.resolve();

  /** @throws KvorumError data_corrupt — the file fails its checksum */
  static async open(directory: string): Promise<HistoryFile> {
    const path = join(directory, "history");
    if (!existsSync(path)) {
      return new HistoryFile(path, null);
    }
    const bytes = await readFile(path);
    const record = bytes.subarray(CHECKSUM_BYTES);
    if (record.length === 0 || bytes.readUInt32BE() !== crc32Of(record)) {
      throw new KvorumError("data_corrupt", `${path} fails its checksum`, {
        remedy: "remove only this file and start the node again: it rebuilds the file from its state and its peers",
      });
    }
    return new HistoryFile(path, record);
  }

  private constructor(path: string, saved: Uint8Array | null) {
    this.#path = path;
    this.saved = saved;
  }

  save(record: Uint8Array): Promise<void> {
    const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), record]);
    bytes.writeUInt32BE(crc32Of(record));
    const write = this.#lastWrite.then(() => replaceFile(this.#path, bytes));
    this.#lastWrite = Promise.allSettled([write]);
    return write;
  }

  /** Waits for the writes in flight. */
  async close(): Promise<void> {
    await this.#lastWrite;
  }
}

// File access for the log store. Unflushed writes are in the page cache: they survive a killed process, but a power
// failure may lose any part.

import { closeSync, fstatSync, ftruncateSync, mkdirSync, openSync, readdirSync, readSync, writevSync } from "node:fs";
import { unlink } from "node:fs/promises";
import { join } from "node:path";
import { codeOf, KvorumError } from "@kvorum/base";
import { syncDirectory } from "@kvorum/runtime/platform";
import type { AssertHeld } from "../disk/synced-file.ts";
import type { ReusedBuffer } from "../reused-buffer.ts";
import { type Flush, flushOnThread } from "./flush.ts";

/** Replaces a closed descriptor, so that an abandoned write fails. The number itself may belong to another file by then. */
const CLOSED = -1;

export interface LogFile {
  readonly sizeBytes: number;
  /** Returns a copy, in `buffer` if there is one. @throws KvorumError data_corrupt — the file is too short */
  read(offset: number, lengthBytes: number, buffer?: ReusedBuffer): Uint8Array;
  /** Overwrites existing bytes, and extends the file as needed. */
  write(offset: number, parts: readonly Uint8Array[]): void;
  /** Truncates the file to `sizeBytes`. */
  truncate(sizeBytes: number): void;
  /** Resolves when all earlier writes are durable. */
  flush(): Promise<void>;
  close(): void;
}

export interface LogDirectory {
  /** The file names, sorted. */
  names(): readonly string[];
  open(name: string): LogFile;
  /** Creates an empty file. Its name is durable once the directory is flushed. */
  create(name: string): LogFile;
  /** Asynchronous, because freeing the blocks and cached pages of a gigabyte of log takes seconds. */
  remove(name: string): Promise<void>;
  flushNames(): Promise<void>;
}

/** Creates the directory if it is missing. */
export function openLogDirectory(
  directory: string,
  flush: Flush = flushOnThread,
  assertHeld?: AssertHeld,
): LogDirectory {
  mkdirSync(directory, { recursive: true });
  return directoryOf(directory, "r+", flush, assertHeld);
}

/** Opens the directory read-only. */
export function openLogDirectoryReadOnly(directory: string): LogDirectory {
  return directoryOf(directory, "r", flushOnThread);
}

function directoryOf(directory: string, flags: "r" | "r+", flush: Flush, assertHeld?: AssertHeld): LogDirectory {
  return {
    names: () => readdirSync(directory).sort(),
    open: (name) => new DiskFile(join(directory, name), flags, flush),
    create: (name) => {
      assertHeld?.();
      return new DiskFile(join(directory, name), "wx+", flush);
    },
    remove: async (name) => {
      assertHeld?.();
      await unlink(join(directory, name)).catch(
        (error: unknown) => codeOf(error) === "ENOENT" || Promise.reject(error),
      );
    },
    flushNames: () => syncDirectory(directory),
  };
}

class DiskFile implements LogFile {
  readonly #path: string;
  #descriptor: number;
  readonly #flush: Flush;
  #sizeBytes: number;

  constructor(path: string, flags: "r" | "r+" | "wx+", flush: Flush) {
    this.#flush = flush;
    this.#path = path;
    this.#descriptor = openSync(path, flags);
    this.#sizeBytes = fstatSync(this.#descriptor).size;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  read(offset: number, lengthBytes: number, buffer?: ReusedBuffer): Uint8Array {
    const bytes = buffer?.take(lengthBytes) ?? new Uint8Array(lengthBytes);
    let read = 0;
    while (read < lengthBytes) {
      const more = readSync(this.#descriptor, bytes, read, lengthBytes - read, offset + read);
      if (more === 0) {
        throw new KvorumError("data_corrupt", `${this.#path} ends at ${offset + read}, before ${offset + lengthBytes}`);
      }
      read += more;
    }
    return bytes;
  }

  write(offset: number, parts: readonly Uint8Array[]): void {
    const wanted = parts.reduce((sum, { length }) => sum + length, 0);
    const written = writevSync(this.#descriptor, parts, offset);
    if (written < wanted) {
      // The disk is full, or the write was too large for one call. Writing the remainder shows which.
      this.#writeRest(offset + written, Buffer.concat(parts).subarray(written));
    }
    this.#sizeBytes = Math.max(this.#sizeBytes, offset + wanted);
  }

  truncate(sizeBytes: number): void {
    ftruncateSync(this.#descriptor, sizeBytes);
    this.#sizeBytes = sizeBytes;
  }

  flush(): Promise<void> {
    return this.#flush(this.#descriptor);
  }

  close(): void {
    if (this.#descriptor !== CLOSED) {
      closeSync(this.#descriptor);
      this.#descriptor = CLOSED;
    }
  }

  #writeRest(offset: number, rest: Uint8Array): void {
    for (let written = 0; written < rest.length;) {
      written += writevSync(this.#descriptor, [rest.subarray(written)], offset + written);
    }
  }
}

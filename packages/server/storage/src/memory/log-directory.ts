// A log directory in memory, on which the production log runs in the simulator and in tests. Writes stay in a page cache
// until they are flushed. A power failure keeps an arbitrary subset of the unflushed sectors and file names, and may
// destroy any block that was being written, including its flushed bytes.

import { assert, KvorumError, mustExist, type Prng } from "@kvorum/base";
import { BLOCK_BYTES } from "../limits.ts";
import type { LogDirectory, LogFile } from "../log-file/log-directory.ts";
import type { ReusedBuffer } from "../reused-buffer.ts";

const SECTOR_BYTES = 512;
/** The share of the blocks with unflushed writes that a power failure fills with garbage. */
const DESTROYED_SHARE = 0.25;
const BYTE_MAX = 0xff;

/** The situations that the simulator counts. */
export type LogDirectoryEvent =
  | "log_rolled_over"
  | "log_file_removed"
  | "log_write_refused"
  | "log_write_torn"
  | "log_block_destroyed"
  | "log_tail_copy_applied";

/** What the directory asks of the disk on behalf of one process. */
export interface LogDevice {
  /** Resolves when a flush of this many bytes is complete; never after a power failure. */
  flush(bytes: number): Promise<void>;
  freeBytes(): number;
  /** @throws KvorumError closed — the power has failed under this process */
  assertAlive(): void;
}

export class MemoryLogDirectory {
  readonly onEvent: (event: LogDirectoryEvent) => void;
  #files = new Map<string, MemoryFile>();
  #flushedFiles = new Map<string, MemoryFile>();
  /** The number of the newest file, as the log has recorded it (log-file/open-log.ts). */
  newestNumber = 0;

  constructor(onEvent: (event: LogDirectoryEvent) => void = () => undefined) {
    this.onEvent = onEvent;
  }

  get sizeBytes(): number {
    let sizeBytes = 0;
    for (const file of this.#files.values()) {
      sizeBytes += file.sizeBytes;
    }
    return sizeBytes;
  }

  /** The directory as one process sees it. */
  open(device: LogDevice): LogDirectory {
    return {
      names: () => [...this.#files.keys()].sort(),
      open: (name) => this.#handleOf(this.#fileNamed(name), device),
      create: (name) => {
        device.assertAlive();
        assert(!this.#files.has(name), `${name} is new`);
        if (this.#files.size > 0) {
          this.onEvent("log_rolled_over");
        }
        this.#files.set(name, new MemoryFile());
        return this.#handleOf(this.#fileNamed(name), device);
      },
      remove: async (name) => {
        device.assertAlive();
        this.onEvent("log_file_removed");
        this.#files.delete(name);
      },
      flushNames: async () => {
        const files = new Map(this.#files);
        await device.flush(0);
        this.#flushedFiles = files;
      },
    };
  }

  /** Bit rot: changes a file without a write. */
  flipBit(name: string, offset: number, bit: number): void {
    this.#fileNamed(name).flipBit(offset, bit);
  }

  /** Simulates a power failure. */
  crash(random: Prng): void {
    const survivors = [...this.#flushedFiles, ...this.#files].filter(
      ([name]) => this.#files.get(name) === this.#flushedFiles.get(name) || random.integer(0, 1) === 1,
    );
    this.#files = new Map(survivors);
    this.#flushedFiles = new Map(survivors);
    for (const file of this.#files.values()) {
      file.crash(random, this.onEvent);
    }
  }

  #fileNamed(name: string): MemoryFile {
    return mustExist(this.#files.get(name), `log file ${name}`);
  }

  #handleOf(file: MemoryFile, device: LogDevice): LogFile {
    return {
      get sizeBytes() {
        return file.sizeBytes;
      },
      read: (offset, lengthBytes, buffer) => file.read(offset, lengthBytes, buffer),
      write: (offset, parts) => {
        device.assertAlive();
        const wantedBytes = parts.reduce((sum, { length }) => sum + length, 0);
        const isGrowing = offset + wantedBytes > file.sizeBytes;
        const fittingBytes = isGrowing ? Math.max(0, file.sizeBytes + device.freeBytes() - offset) : wantedBytes;
        // As on a real disk, the part that fits is written.
        file.write(offset, parts, Math.min(wantedBytes, fittingBytes));
        if (fittingBytes < wantedBytes) {
          this.onEvent("log_write_refused");
          throw noSpaceError("write");
        }
      },
      truncate: (sizeBytes) => {
        device.assertAlive();
        file.truncate(sizeBytes);
      },
      flush: () => file.flush(device),
      close: () => undefined,
    };
  }
}

/** The error of a system call that finds the disk full. */
export function noSpaceError(syscall: "write" | "fdatasync"): Error {
  return Object.assign(new Error(`ENOSPC: no space left on device, ${syscall}`), { code: "ENOSPC", syscall });
}

/** An unflushed write or truncation, with what is needed to undo it. */
interface Unflushed {
  readonly offset: number;
  readonly oldBytes: Uint8Array;
  readonly oldSizeBytes: number;
}

class MemoryFile {
  sizeBytes = 0;
  /** Invariant: zero from `sizeBytes` on. */
  #bytes = new Uint8Array(0);
  #unflushed: Unflushed[] = [];

  read(offset: number, lengthBytes: number, buffer?: ReusedBuffer): Uint8Array {
    if (lengthBytes > 0 && offset + lengthBytes > this.sizeBytes) {
      throw new KvorumError("data_corrupt", `a log file ends at ${this.sizeBytes}, before ${offset + lengthBytes}`);
    }
    const bytes = buffer?.take(lengthBytes) ?? new Uint8Array(lengthBytes);
    bytes.set(this.#bytes.subarray(offset, offset + lengthBytes));
    return bytes;
  }

  /** Writes the first `lengthBytes` of the parts. */
  write(offset: number, parts: readonly Uint8Array[], lengthBytes: number): void {
    if (lengthBytes === 0) {
      return;
    }
    const endOffset = offset + lengthBytes;
    if (endOffset > this.#bytes.length) {
      const grown = new Uint8Array(Math.max(endOffset, 2 * this.#bytes.length));
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
    this.#remember(offset, endOffset);
    let at = offset;
    for (const part of parts) {
      const fitting = at + part.length <= endOffset ? part : part.subarray(0, endOffset - at);
      this.#bytes.set(fitting, at);
      at += fitting.length;
    }
    this.sizeBytes = Math.max(this.sizeBytes, endOffset);
  }

  truncate(sizeBytes: number): void {
    assert(sizeBytes <= this.sizeBytes, `a file of ${this.sizeBytes} bytes is not truncated to ${sizeBytes}`);
    this.#remember(sizeBytes, this.sizeBytes);
    this.#bytes.fill(0, sizeBytes, this.sizeBytes);
    this.sizeBytes = sizeBytes;
  }

  /** Covers the writes that precede the call. */
  async flush(device: LogDevice): Promise<void> {
    const covered = [...this.#unflushed];
    await device.flush(covered.reduce((sum, { oldBytes }) => sum + oldBytes.length, 0));
    this.#unflushed = this.#unflushed.filter((write) => !covered.includes(write));
  }

  flipBit(offset: number, bit: number): void {
    this.#bytes[offset] = (this.#bytes[offset] ?? 0) ^ (1 << bit);
  }

  /** The length becomes anything from the flushed to the written one. Each sector is old or new, unless its block is destroyed. */
  crash(random: Prng, onEvent: (event: LogDirectoryEvent) => void): void {
    const [first] = this.#unflushed;
    if (first === undefined) {
      return;
    }
    onEvent("log_write_torn");
    const flushed = this.#bytes.slice();
    const blocks = new Set<number>();
    for (const { offset, oldBytes } of this.#unflushed.toReversed()) {
      flushed.set(oldBytes, offset);
      for (let start = offset - (offset % BLOCK_BYTES); start < offset + oldBytes.length; start += BLOCK_BYTES) {
        blocks.add(start);
      }
    }
    for (const start of blocks) {
      const block = this.#bytes.subarray(start, start + BLOCK_BYTES);
      if (random.float() < DESTROYED_SHARE) {
        onEvent("log_block_destroyed");
        block.set(block.map(() => random.integer(0, BYTE_MAX)));
        continue;
      }
      for (let at = 0; at < block.length; at += SECTOR_BYTES) {
        if (random.integer(0, 1) === 0) {
          block.set(flushed.subarray(start + at, start + at + SECTOR_BYTES), at);
        }
      }
    }
    const shorter = Math.min(first.oldSizeBytes, this.sizeBytes);
    const longer = Math.max(first.oldSizeBytes, this.sizeBytes);
    this.sizeBytes = random.integer(0, 1) === 1 ? longer : random.integer(shorter, longer);
    this.#bytes.fill(0, this.sizeBytes);
    this.#unflushed = [];
  }

  #remember(offset: number, endOffset: number): void {
    this.#unflushed.push({ offset, oldBytes: this.#bytes.slice(offset, endOffset), oldSizeBytes: this.sizeBytes });
  }
}

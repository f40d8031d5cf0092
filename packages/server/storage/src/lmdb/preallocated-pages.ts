// Preallocates zeros after the last page of LMDB's file, so that commits write only to allocated space.
//
// LMDB must never hit a full disk: lmdb-js 3.5.6 formats that error into a buffer that is too short (mdb.c,
// mdb_page_flush).
import { join } from "node:path";
import { assert } from "@kvorum/base";
import type { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { padFile } from "../disk/pad-file.ts";
import type { AssertHeld } from "../disk/synced-file.ts";
import { PAGE_SIZE_BYTES, SPARE_BYTES_MAX, SPARE_BYTES_MIN } from "../limits.ts";
import type { BinaryDatabase } from "./database.ts";

/** A commit's fixed overhead in pages: the paths to the roots of its tables, and LMDB's free list. */
const COMMIT_PAGES = 16;

/** The size of a commit's changes. */
export interface CommitSize {
  readonly rows: number;
  readonly sizeBytes: number;
}

/** A changed row has its leaf copied, and at worst an inner page. */
const ROW_PAGES = 2;
/** Pages that were split are a third full at worst. */
const FILE_BYTES_PER_ROW_BYTE = 3;
/** Spare space as a fraction of the pages in use, so that a larger state is padded less often. */
const SPARE_SHARE = 1 / 8;

export class PreallocatedPages {
  readonly #environment: BinaryDatabase;
  readonly #path: string;
  readonly #capacity: DirectoryCapacity;
  readonly #assertHeld: AssertHeld | undefined;
  /** A lower bound on the file size. */
  #fileBytes = 0;
  /** An upper bound on the bytes in use. */
  #usedBytesMax = 0;
  /** The file size that the last commit needed, if it was refused; otherwise 0. */
  #refusedBytes = 0;

  constructor(environment: BinaryDatabase, directory: string, capacity: DirectoryCapacity, assertHeld?: AssertHeld) {
    this.#assertHeld = assertHeld;
    this.#environment = environment;
    this.#path = join(directory, "data.mdb");
    this.#capacity = capacity;
  }

  /** Bytes up to the last committed page: the size of a copy. */
  get usedBytes(): number {
    const stats: object = this.#environment.getStats();
    assert("lastPageNumber" in stats && typeof stats.lastPageNumber === "number", "lmdb-js tells its last page");
    return (stats.lastPageNumber + 1) * PAGE_SIZE_BYTES;
  }

  /** The disk space that the file needs: with its preallocated pages, and with a commit that waits for space. */
  get neededBytes(): number {
    return Math.max(this.#fileBytes, this.#refusedBytes);
  }

  /** Reserves space for a commit, usually without a system call. @returns whether it succeeded */
  reserve(commit: CommitSize): boolean {
    if (this.#usedBytesMax + this.#growthBytesMax(commit) > this.#fileBytes) {
      this.#usedBytesMax = this.usedBytes;
      if (!this.#provide(this.#growthBytesMax(commit))) {
        this.#refusedBytes = this.#usedBytesMax + this.#growthBytesMax(commit);
        return false;
      }
    }
    this.#refusedBytes = 0;
    this.#usedBytesMax += this.#growthBytesMax(commit);
    return true;
  }

  #growthBytesMax({ rows, sizeBytes }: CommitSize): number {
    const copiedBytes = Math.min(this.#usedBytesMax, rows * ROW_PAGES * PAGE_SIZE_BYTES);
    return copiedBytes + sizeBytes * FILE_BYTES_PER_ROW_BYTE + COMMIT_PAGES * PAGE_SIZE_BYTES;
  }

  /**
   * A large commit uses far less than its worst case. Beyond SPARE_BYTES_MAX, free disk space suffices without
   * preallocation.
   */
  #provide(bytes: number): boolean {
    const neededBytes = this.#usedBytesMax + Math.min(bytes, SPARE_BYTES_MAX);
    if (this.#fileBytes < neededBytes) {
      const aheadBytes = Math.min(SPARE_BYTES_MAX / 2, Math.max(SPARE_BYTES_MIN, this.#usedBytesMax * SPARE_SHARE));
      this.#padTo(neededBytes + (this.#capacity.fits(bytes + 2 * aheadBytes) ? aheadBytes : 0));
    }
    if (this.#fileBytes < neededBytes && this.#capacity.borrow(neededBytes - this.#fileBytes)) {
      this.#padTo(neededBytes);
    }
    const restBytes = this.#usedBytesMax + bytes - this.#fileBytes;
    return this.#fileBytes >= neededBytes && (restBytes <= 0 || this.#capacity.fits(restBytes));
  }

  #padTo(bytes: number): void {
    this.#assertHeld?.();
    this.#fileBytes = padFile(this.#path, Math.ceil(bytes / PAGE_SIZE_BYTES) * PAGE_SIZE_BYTES);
  }
}

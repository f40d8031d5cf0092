// Tracks the free space of one data directory (docs/reference/limits.md). The stores write through it, and the replica queries it.
//
// The check of free space polls, so that writes stop while a margin is left. If another program uses the margin between two polls, a write fails, and then
// takes space from the ballast or waits. Only writes are retried, never a flush.

import { type CancelTimer, type DiskCapacity, outOfSpace } from "@kvorum/replica";
import { realTime } from "@kvorum/runtime";
import { DISK_BYTES_PER_ENTRY_BYTE, SPACE_CHECK_BYTES } from "../limits.ts";
import type { Volume } from "./volume.ts";

/** Free-space polling interval, in ms: an idle store rarely wakes, and blocked writes resume promptly. */
const SPACE_CHECK_INTERVAL_MS = 250;
/** In multiples of the margin. The recovery threshold is well above the full threshold, to avoid flapping. */
const EXHAUSTED_BELOW = 0.5;
const AVAILABLE_FROM = 1.5;
/** Space above this may be used for a longer log, or for a checkpoint beside the old one. */
const SPARE_FROM = 2;

type SetTimer = (delayMs: number, callback: () => void) => CancelTimer;

type Level = "available" | "full" | "exhausted";

export class DirectoryCapacity implements DiskCapacity {
  readonly #volume: Volume;
  readonly #setTimer: SetTimer;
  #level: Level = "available";
  #attendance: { readonly onChange: () => void } | undefined;
  #cancelPoll: CancelTimer | undefined;
  /** Work waiting for space. Each callback retries and returns whether it is done. */
  readonly #waiting = new Set<() => boolean>();
  /** Space for entries that are proposed but not yet applied. Most of it is used only when they are applied. */
  #expectedBytes = 0;
  /** Announced or written since the last poll. */
  #unseenBytes = 0;
  /** Bytes that must be free beyond the margin before the disk stops counting as full. */
  #demandedBytes = 0;
  #findReservedBytes: () => number = () => 0;
  #spareBytes = Number.POSITIVE_INFINITY;
  #marginBytes = 0;

  constructor(volume: Volume, setTimer: SetTimer = setUnrefTimer) {
    this.#volume = volume;
    this.#setTimer = setTimer;
  }

  get isFull(): boolean {
    return this.#level !== "available";
  }

  get isExhausted(): boolean {
    return this.#level === "exhausted";
  }

  get spareBytes(): number {
    return this.#spareBytes;
  }

  /** `spareBytes`, as of now. */
  measureSpareBytes(): number {
    this.#measureMargins();
    return this.#spareBytes;
  }

  get marginBytes(): number {
    return this.#marginBytes;
  }

  /** Reserves the space that the next checkpoint needs: the disk counts as full before growth would use it. */
  reserve(findReservedBytes: () => number): void {
    this.#findReservedBytes = findReservedBytes;
  }

  attend(onChange: () => void): () => void {
    this.#look();
    if (!this.isFull && !this.#fillBallast()) {
      this.#become("full");
    }
    this.#attendance = { onChange };
    this.#schedulePoll();
    return () => this.leave();
  }

  /** Stops monitoring. Idempotent. */
  leave(): void {
    this.#cancelPoll?.();
    this.#attendance = undefined;
    this.#retryWaiting();
  }

  expect(unappliedBytes: number): void {
    const addedBytes = Math.max(0, unappliedBytes - this.#expectedBytes);
    this.#expectedBytes = unappliedBytes;
    this.#count(addedBytes);
  }

  /** Records bytes written to the log. */
  wrote(bytes: number): void {
    this.#count(bytes);
  }

  /** Whether this many bytes can be written without exhausting the disk. */
  fits(bytes: number): boolean {
    const { freeBytes, marginBytes } = this.#volume.space();
    return freeBytes - bytes >= marginBytes * EXHAUSTED_BELOW;
  }

  /** Whether this many bytes can be written without the disk coming close to full. */
  fitsEasily(bytes: number): boolean {
    const { freeBytes, marginBytes } = this.#volume.space();
    return freeBytes - bytes >= marginBytes * SPARE_FROM;
  }

  /** The disk counts as full until this many bytes fit. */
  demand(bytes: number): void {
    this.#demandedBytes = bytes;
    this.#become("exhausted");
  }

  /** Called after a rejected write of this size. @returns whether the ballast freed space for it */
  borrow(bytes: number): boolean {
    this.#become("exhausted");
    return this.#volume.releaseBallast(bytes);
  }

  /** The disk counts as full until `retry` returns true. It is called at every poll and must not throw. */
  defer(retry: () => boolean): void {
    this.#waiting.add(retry);
    this.#become("exhausted");
  }

  /** Retries a rejected write until it returns true. @throws KvorumError disk_full — space is not being monitored */
  async repeat(bytes: number, write: () => boolean): Promise<void> {
    this.borrow(bytes);
    await this.#until(bytes, write);
  }

  /** @throws KvorumError disk_full — the bytes do not fit, and space is not being monitored */
  untilFits(bytes: number): Promise<void> {
    return this.#until(bytes, () => this.fits(bytes));
  }

  untilDemandFits(): Promise<void> {
    return this.untilFits(this.#demandedBytes);
  }

  /**
   * Waits for the next poll, after a write that seemed to fit has failed. @throws KvorumError disk_full — space is not
   * being monitored
   */
  untilNextPoll(): Promise<void> {
    let attempts = 0;
    return this.#until(0, () => attempts++ > 0 && this.#attendance !== undefined);
  }

  #until(bytes: number, attempt: () => boolean): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const retry = (): boolean => {
      try {
        if (attempt()) {
          resolve();
        } else if (this.#attendance === undefined) {
          reject(outOfSpace(`write ${bytes} bytes in ${this.#volume.name}: not enough free space`));
        } else {
          return false;
        }
      } catch (error) {
        reject(error);
      }
      return true;
    };
    if (!retry()) {
      this.defer(retry);
    }
    return promise;
  }

  #count(bytes: number): void {
    this.#unseenBytes += bytes;
    if (this.#unseenBytes >= SPACE_CHECK_BYTES && !this.isExhausted) {
      this.#look();
    }
  }

  #schedulePoll(): void {
    this.#cancelPoll = this.#setTimer(SPACE_CHECK_INTERVAL_MS, () => this.#poll());
  }

  #poll(): void {
    this.#schedulePoll();
    this.#retryWaiting();
    this.#look();
  }

  #retryWaiting(): void {
    for (const retry of [...this.#waiting]) {
      if (retry()) {
        this.#waiting.delete(retry);
      }
    }
  }

  #look(): void {
    this.#unseenBytes = 0;
    const { free, unreserved } = this.#measureMargins();
    if (free < EXHAUSTED_BELOW || this.#waiting.size > 0) {
      this.#become("exhausted");
    } else if (
      unreserved >= AVAILABLE_FROM &&
      this.isFull &&
      this.#fillBallast() &&
      this.#measureMargins().unreserved >= AVAILABLE_FROM
    ) {
      this.#demandedBytes = 0;
      this.#become("available");
    } else if (this.isExhausted ? free >= 1 && unreserved < AVAILABLE_FROM : unreserved < 1) {
      this.#become("full");
    }
  }

  /** The free space in multiples of the margin, with and without the reservation for the next checkpoint. */
  #measureMargins(): { readonly free: number; readonly unreserved: number } {
    const { freeBytes, marginBytes } = this.#volume.space();
    const leftBytes = freeBytes - this.#demandedBytes - this.#expectedBytes * DISK_BYTES_PER_ENTRY_BYTE;
    const unreservedBytes = leftBytes - this.#findReservedBytes();
    this.#marginBytes = marginBytes;
    this.#spareBytes = unreservedBytes - SPARE_FROM * marginBytes;
    return { free: leftBytes / marginBytes, unreserved: unreservedBytes / marginBytes };
  }

  /** Also detects an exhausted quota, which the free space does not show. */
  #fillBallast(): boolean {
    try {
      return this.#volume.fillBallast();
    } catch {
      return true; // not a lack of space: the store's next write reports the error
    }
  }

  #become(level: Level): void {
    if (level !== this.#level) {
      this.#level = level;
      this.#attendance?.onChange();
    }
  }
}

function setUnrefTimer(delayMs: number, callback: () => void): CancelTimer {
  const timer = realTime.setTimeout(callback, delayMs).unref();
  return () => realTime.clearTimeout(timer);
}

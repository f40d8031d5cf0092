// The capacity of a memory disk. Margin and ballast are scaled down to the few kilobytes per second that a simulation writes.
import type { DiskSpace, Volume } from "../disk/volume.ts";
import { MEMORY_BALLAST_BYTES, MEMORY_MARGIN_BYTES } from "../limits.ts";

export class MemoryVolume implements Volume {
  readonly name = "a memory disk";
  readonly #storedBytes: () => number;
  #capacityBytes = Number.POSITIVE_INFINITY;
  #ballastBytes = 0;

  constructor(storedBytes: () => number) {
    this.#storedBytes = storedBytes;
  }

  /** Simulates another program filling the disk until this much is free; null makes the capacity unlimited again. */
  setFreeBytes(freeBytes: number | null): void {
    this.#capacityBytes = this.#usedBytes + (freeBytes ?? Number.POSITIVE_INFINITY);
  }

  space(): DiskSpace {
    return { freeBytes: Math.max(0, this.#capacityBytes - this.#usedBytes), marginBytes: MEMORY_MARGIN_BYTES };
  }

  fillBallast(): boolean {
    this.#ballastBytes = Math.min(MEMORY_BALLAST_BYTES, this.#ballastBytes + this.space().freeBytes);
    return this.#ballastBytes === MEMORY_BALLAST_BYTES;
  }

  releaseBallast(bytes: number): boolean {
    const hasEnough = bytes <= this.#ballastBytes;
    this.#ballastBytes -= hasEnough ? bytes : 0;
    return hasEnough;
  }

  get #usedBytes(): number {
    return this.#storedBytes() + this.#ballastBytes;
  }
}

// The location of each entry's frame, at eight bytes of memory per entry, for direct reads. Pure.
import { assert } from "@kvorum/base";
import type { FramePlace } from "./log-change.ts";

const INITIAL_ENTRIES = 1_024;

export class EntryOffsets {
  /** The log index of the entry at position 0 of the arrays. */
  #originIndex: number;
  #firstIndex: number;
  #lastIndex: number;
  #offsets = new Uint32Array(INITIAL_ENTRIES);
  #lengths = new Uint32Array(INITIAL_ENTRIES);
  #totalBytes = 0;

  /** Starts empty; the next entry is the one after `index`. */
  constructor(index: number) {
    this.#originIndex = index + 1;
    this.#firstIndex = index + 1;
    this.#lastIndex = index;
  }

  get firstIndex(): number {
    return this.#firstIndex;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** The total size of all frames. */
  get totalBytes(): number {
    return this.#totalBytes;
  }

  at(index: number): FramePlace {
    assert(index >= this.#firstIndex && index <= this.#lastIndex, `entry ${index} has a place`);
    const position = index - this.#originIndex;
    return { offset: this.#offsets[position] as number, lengthBytes: this.#lengths[position] as number };
  }

  /** Adds the location of the next entry. */
  add({ offset, lengthBytes }: FramePlace): void {
    const position = this.#lastIndex + 1 - this.#originIndex;
    if (position === this.#offsets.length) {
      this.#makeSpace();
      this.add({ offset, lengthBytes });
      return;
    }
    this.#offsets[position] = offset;
    this.#lengths[position] = lengthBytes;
    this.#lastIndex += 1;
    this.#totalBytes += lengthBytes;
  }

  /** Removes the entries from `index` on. */
  truncateFrom(index: number): void {
    for (; this.#lastIndex >= Math.max(index, this.#firstIndex); this.#lastIndex--) {
      this.#totalBytes -= this.at(this.#lastIndex).lengthBytes;
    }
  }

  /** Removes the entries up to `index`. */
  dropThrough(index: number): void {
    for (; this.#firstIndex <= Math.min(index, this.#lastIndex); this.#firstIndex++) {
      this.#totalBytes -= this.at(this.#firstIndex).lengthBytes;
    }
  }

  /** Leaves at least half of the capacity free, reusing the slots of dropped entries. */
  #makeSpace(): void {
    const start = this.#firstIndex - this.#originIndex;
    const isMostlyFree = start > this.#offsets.length / 2;
    const capacity = this.#offsets.length * (isMostlyFree ? 1 : 2);
    const moved = (places: Uint32Array): Uint32Array<ArrayBuffer> => {
      const grown = new Uint32Array(capacity);
      grown.set(places.subarray(start));
      return grown;
    };
    this.#offsets = moved(this.#offsets);
    this.#lengths = moved(this.#lengths);
    this.#originIndex = this.#firstIndex;
  }
}

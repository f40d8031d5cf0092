// The state file of the memory disk: the current tables and the last checkpoint, each an immutable value. A power
// failure while it is open rolls records and applied index back to the checkpoint.

import type { StateTable } from "@kvorum/kv";
import { MEMORY_RECORD_BYTES } from "../limits.ts";
import { OrderedTree } from "./ordered-tree.ts";

/** All tables at one moment; replaced as a whole, never changed. */
export type StateImage = Readonly<Record<StateTable, OrderedTree>>;

export const EMPTY_IMAGE: StateImage = {
  records: OrderedTree.empty,
  databases: OrderedTree.empty,
  queue: OrderedTree.empty,
  timers: OrderedTree.empty,
  dedup: OrderedTree.empty,
  meta: OrderedTree.empty,
};

export class StateFile {
  #current = EMPTY_IMAGE;
  #checkpoint: StateImage | undefined;
  /** The number of received states that were installed. */
  #installs = 0;
  /** A received state that is being installed. */
  #installing: StateImage | undefined;
  /** A process has the file open, so its writes are not flushed. */
  #isOpen = false;
  /** See StateStore.isIncomplete. */
  isIncomplete = false;

  get current(): StateImage {
    return this.#current;
  }

  /** Simulates corruption of both the state and its checkpoint. Precondition: no process has the file open. */
  lose(): void {
    this.#current = EMPTY_IMAGE;
    this.#checkpoint = undefined;
    this.isIncomplete = true;
  }

  open(): void {
    this.#isOpen = true;
  }

  /** Flushes and closes the state, so that it survives a power failure. */
  close(): void {
    this.#isOpen = false;
  }

  write(image: StateImage): void {
    this.#current = image;
  }

  /**
   * Begins a checkpoint of the current state. Calling the result completes it, unless another state was installed
   * meanwhile.
   */
  beginCheckpoint(): () => void {
    const image = this.#current;
    const installs = this.#installs;
    return () => {
      if (this.#installs === installs) {
        this.#checkpoint = image;
      }
    };
  }

  /** Begins to install another state; calling the result completes it. */
  beginInstall(image: StateImage): () => void {
    this.#installing = image;
    return () => this.#install(image);
  }

  /** A copy of what is flushed. */
  copy(): StateFile {
    const copy = new StateFile();
    copy.#install(this.#isOpen ? (this.#checkpoint ?? EMPTY_IMAGE) : this.#current);
    copy.isIncomplete = this.#isOpen || this.isIncomplete;
    return copy;
  }

  /** @param takesInstall whether an in-flight install survives the crash */
  crash(takesInstall: () => boolean): void {
    if (this.#installing !== undefined && takesInstall()) {
      this.#install(this.#installing);
    }
    this.#installing = undefined;
    if (this.#isOpen) {
      this.#current = this.#checkpoint ?? EMPTY_IMAGE;
      this.isIncomplete = true;
      this.#isOpen = false;
    }
  }

  #install(image: StateImage): void {
    this.#current = image;
    this.#checkpoint = image;
    this.#installs += 1;
    this.#installing = undefined;
  }
}

/** An estimate from the number of rows. */
export function sizeBytesOf(image: StateImage): number {
  const { records, databases, queue, timers, dedup, meta } = image;
  return (records.size + databases.size + queue.size + timers.size + dedup.size + meta.size) * MEMORY_RECORD_BYTES;
}

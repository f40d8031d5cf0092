// A log directory that simulates power failure during a flush. An arbitrary subset of unflushed sectors and file names
// survives.
import { assert, type Prng } from "@kvorum/base";
import type { LogDirectory, LogFile } from "../log-file/log-directory.ts";

const SECTOR_BYTES = 512;

interface StoredFile {
  /** The contents guaranteed to survive a power failure. */
  flushed: Uint8Array;
  written: Uint8Array;
}

export class PowerCutDirectory implements LogDirectory {
  readonly #random: Prng;
  #flushedNames = new Map<string, StoredFile>();
  #names = new Map<string, StoredFile>();
  /** Incremented by each power cut, which invalidates the files that were open. */
  #life = 0;
  #flushesLeft = Number.POSITIVE_INFINITY;
  #onCut: () => void = () => {};

  constructor(random: Prng) {
    this.#random = random;
  }

  /** Cuts power during the n-th flush from now, and resolves then. That flush never completes. */
  cutAtFlush(number: number): Promise<void> {
    this.#flushesLeft = number;
    return new Promise((resolve) => {
      this.#onCut = resolve;
    });
  }

  names(): readonly string[] {
    return [...this.#names.keys()].sort();
  }

  open(name: string): LogFile {
    const file = this.#names.get(name);
    assert(file !== undefined, `${name} is there`);
    return this.#handleOf(file);
  }

  create(name: string): LogFile {
    assert(!this.#names.has(name), `${name} is new`);
    const file = { flushed: new Uint8Array(), written: new Uint8Array() };
    this.#names.set(name, file);
    return this.#handleOf(file);
  }

  remove(name: string): Promise<void> {
    this.#names.delete(name);
    return Promise.resolve();
  }

  flushNames(): Promise<void> {
    return this.#flush(() => {
      this.#flushedNames = new Map(this.#names);
    });
  }

  #handleOf(file: StoredFile): LogFile {
    const life = this.#life;
    const assertAlive = (): void => assert(life === this.#life, "the power is on");
    return {
      get sizeBytes() {
        return file.written.length;
      },
      read: (offset, lengthBytes) => file.written.slice(offset, offset + lengthBytes),
      write: (offset, parts) => {
        assertAlive();
        const front = Buffer.concat([file.written.subarray(0, offset), ...parts]);
        file.written = new Uint8Array(Buffer.concat([front, file.written.subarray(front.length)]));
      },
      truncate: (sizeBytes) => {
        assertAlive();
        file.written = file.written.slice(0, sizeBytes);
      },
      flush: () => {
        assertAlive();
        return this.#flush(() => {
          file.flushed = file.written;
        });
      },
      close: () => {},
    };
  }

  #flush(done: () => void): Promise<void> {
    this.#flushesLeft -= 1;
    if (this.#flushesLeft > 0) {
      done();
      return Promise.resolve();
    }
    this.#cut();
    return new Promise(() => {});
  }

  #cut(): void {
    const isKept = (): boolean => this.#random.integer(0, 1) === 1;
    const unsure = [...this.#names, ...this.#flushedNames].filter(
      ([name]) => this.#names.get(name) !== this.#flushedNames.get(name),
    );
    const survivors = new Map([...this.#flushedNames].filter(([name]) => this.#names.has(name)));
    for (const [name, file] of unsure.filter(isKept)) {
      survivors.set(name, file);
    }
    for (const file of survivors.values()) {
      file.written = this.#remainsOf(file, isKept);
      file.flushed = file.written;
    }
    this.#names = survivors;
    this.#flushedNames = new Map(survivors);
    this.#life += 1;
    this.#flushesLeft = Number.POSITIVE_INFINITY;
    this.#onCut();
  }

  /**
   * The surviving length is anywhere from the old to the new one. Each sector is either old (zeros past the old end) or
   * new.
   */
  #remainsOf({ flushed, written }: StoredFile, isKept: () => boolean): Uint8Array {
    const [shorter, longer] = [flushed.length, written.length].sort((a, b) => a - b) as [number, number];
    const remains = new Uint8Array(isKept() ? longer : this.#random.integer(shorter, longer));
    for (let start = 0; start < remains.length; start += SECTOR_BYTES) {
      const source = isKept() ? written : flushed;
      remains.set(source.subarray(start, Math.min(start + SECTOR_BYTES, remains.length)), start);
    }
    return remains;
  }
}

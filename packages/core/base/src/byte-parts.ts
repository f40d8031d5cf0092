// A byte string in several parts. Joining large ones is costly, and less for the copy than for the new buffer: V8 starts a full
// garbage collection after every few hundred buffers of 64 KiB.
import { broken } from "./assert.ts";
import { ByteWriter } from "./byte-writer.ts";
import { concatBytes } from "./bytes.ts";
import { crc32Of } from "./checksum.ts";

/** The concatenation of its parts, or a single part. */
export type ByteParts = Uint8Array | readonly Uint8Array[];

/** A shorter field costs less to copy than to pass on as a part. */
export const PART_BYTES_MIN = 2048;

export function partsOf(bytes: ByteParts): readonly Uint8Array[] {
  return ArrayBuffer.isView(bytes) ? [bytes] : bytes;
}

export function lengthOfParts(bytes: ByteParts): number {
  return partsOf(bytes).reduce((sum, { length }) => sum + length, 0);
}

/** Always a new array. */
export function joinParts(bytes: ByteParts): Uint8Array {
  return concatBytes(partsOf(bytes));
}

export function crc32OfParts(bytes: ByteParts, previous: number): number {
  return partsOf(bytes).reduce((checksum, part) => crc32Of(part, checksum), previous);
}

/** A writer that keeps large fields by reference. They must not change until the result has been used. */
export class PartsWriter extends ByteWriter {
  #parts: Uint8Array[] = [];
  #partsBytes = 0;

  override get length(): number {
    return this.#partsBytes + super.length;
  }

  override truncate(): never {
    return broken("a writer of parts is not truncated");
  }

  override raw(bytes: Uint8Array): void {
    if (bytes.length < PART_BYTES_MIN) {
      super.raw(bytes);
    } else {
      this.#partsBytes += super.length + bytes.length;
      this.#parts.push(super.take(), bytes);
    }
  }

  /** Returns the contents and empties the writer. */
  takeParts(): readonly Uint8Array[] {
    const parts = this.#parts;
    if (super.length > 0) {
      parts.push(super.take());
    }
    this.#parts = [];
    this.#partsBytes = 0;
    return parts;
  }

  /** Allocates the result once, where a growing buffer would take three times its size. */
  override take(): Uint8Array<ArrayBuffer> {
    return this.#parts.length === 0 ? super.take() : concatBytes(this.takeParts());
  }
}

// Builds a byte string field by field, for the hand-written command, session and peer codecs.
// Fixed-width integers are big-endian; a varint has seven bits per byte, low bits first, as in protobuf.
import { broken } from "./assert.ts";
import { sharedBytes } from "./shared-bytes.ts";

const INITIAL_CAPACITY_BYTES = 256;
const VARINT_BYTES_MAX = 8;
/** Bit operations are exact up to this value; larger values use division. */
const INT32_MAX = 0x7fff_ffff;
const UTF8 = new TextEncoder();
/** Placeholder after `take`: most writers are not reused, and allocating a buffer costs as much as a small frame. */
const NO_BYTES = new Uint8Array(0);
/** Shared scratch buffer for doubles: a DataView per writer would cost more than most writers' work. */
const DOUBLE = new DataView(new ArrayBuffer(8));

/** A growable buffer with a single owner. `take` returns the contents and empties the writer. */
export class ByteWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #length = 0;

  constructor(capacityBytes: number = INITIAL_CAPACITY_BYTES) {
    this.#bytes = sharedBytes(capacityBytes);
  }

  /** Bytes written so far. */
  get length(): number {
    return this.#length;
  }

  /** Discards everything past `length`, to roll back fields that did not fit. */
  truncate(length: number): void {
    if (!(length >= 0 && length <= this.#length)) {
      broken(`cannot cut ${this.#length} bytes to ${length}`);
    }
    this.#length = length;
  }

  uint8(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  uint16(value: number): void {
    this.#reserve(2);
    this.#bytes[this.#length++] = value >>> 8;
    this.#bytes[this.#length++] = value;
  }

  uint32(value: number): void {
    this.uint16(value >>> 16);
    this.uint16(value);
  }

  float64(value: number): void {
    DOUBLE.setFloat64(0, value);
    this.uint32(DOUBLE.getInt32(0));
    this.uint32(DOUBLE.getInt32(4));
  }

  /** A safe integer ≥ 0 in one to eight bytes. */
  varint(value: number): void {
    if (!(Number.isSafeInteger(value) && value >= 0)) {
      broken(`a varint holds a safe integer ≥ 0, found ${value}`);
    }
    this.#reserve(VARINT_BYTES_MAX);
    let rest = value;
    while (rest > INT32_MAX) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#bytes[this.#length++] = rest;
  }

  /** Writes bytes without a length prefix: the reader must know the length. */
  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Length as a varint, then the bytes. */
  bytes(bytes: Uint8Array): void {
    this.varint(bytes.length);
    this.raw(bytes);
  }

  /** Length in bytes as a varint, then UTF-8. */
  string(text: string): void {
    if (!this.#shortAscii(text)) {
      this.bytes(UTF8.encode(text));
    }
  }

  /** Returns the contents as shared bytes of exactly that length. Later writes use a new buffer. */
  take(): Uint8Array<ArrayBuffer> {
    const taken = this.#length === this.#bytes.length ? this.#bytes : this.#bytes.subarray(0, this.#length);
    this.#bytes = NO_BYTES;
    this.#length = 0;
    return taken;
  }

  /** Names and codes are short ASCII: a plain loop is several times faster than TextEncoder on them. */
  #shortAscii(text: string): boolean {
    if (text.length >= 0x80) {
      return false;
    }
    this.#reserve(1 + text.length);
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      if (unit >= 0x80) {
        return false;
      }
      this.#bytes[this.#length + 1 + i] = unit;
    }
    this.#bytes[this.#length] = text.length;
    this.#length += 1 + text.length;
    return true;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed > this.#bytes.length) {
      const grown = sharedBytes(Math.max(needed, 2 * this.#bytes.length, INITIAL_CAPACITY_BYTES));
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
  }
}

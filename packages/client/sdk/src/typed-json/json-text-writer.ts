// Builds JSON text as UTF-8 in a buffer of fixed size, from strings that are still bytes. They come out as JSON.stringify writes them.
import { hashOf } from "./open-names.ts";

const SPACE = 0x20;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const ESCAPES = Array.from({ length: BACKSLASH + 1 }, (_, unit) => escapeOf(unit));

export class JsonTextWriter {
  /** A typed array ignores a write past its end, so only `text` checks the capacity. */
  readonly #bytes: Buffer;
  #length = 0;

  constructor(capacityBytes: number) {
    this.#bytes = Buffer.alloc(capacityBytes);
  }

  /** In bytes. */
  get length(): number {
    return this.#length;
  }

  clear(): void {
    this.#length = 0;
  }

  /** Undefined if it exceeds the capacity. */
  text(): string | undefined {
    return this.#length > this.#bytes.length ? undefined : this.#bytes.toString("utf8", 0, this.#length);
  }

  byteAt(offset: number): number | undefined {
    return this.#bytes[offset];
  }

  /** Of the text from `start` on. */
  hashFrom(start: number): number {
    return hashOf(this.#bytes, start, this.#length);
  }

  character(ascii: string): void {
    this.#bytes[this.#length++] = ascii.charCodeAt(0);
  }

  ascii(text: string): void {
    const bytes = this.#bytes;
    const at = this.#length;
    for (let i = 0; i < text.length; i++) {
      bytes[at + i] = text.charCodeAt(i);
    }
    this.#length = at + text.length;
  }

  latin1String(source: Uint8Array, start: number, end: number): void {
    const bytes = this.#bytes;
    let at = this.#length;
    bytes[at++] = QUOTE;
    for (let i = start; i < end; i++) {
      const unit = source[i] as number;
      if (isVerbatim(unit)) {
        bytes[at++] = unit;
      } else {
        at = this.#codePoint(unit, at);
      }
    }
    bytes[at++] = QUOTE;
    this.#length = at;
  }

  /** Little-endian. */
  utf16String(source: Uint8Array, start: number, end: number): void {
    const bytes = this.#bytes;
    let at = this.#length;
    bytes[at++] = QUOTE;
    for (let i = start; i < end; i += 2) {
      const unit = unitAt(source, i);
      if (isVerbatim(unit)) {
        bytes[at++] = unit;
      } else if ((unit & 0xfc00) === 0xd800 && i + 2 < end && (unitAt(source, i + 2) & 0xfc00) === 0xdc00) {
        i += 2;
        at = this.#codePoint(0x1_0000 + ((unit & 0x3ff) << 10) + (unitAt(source, i) & 0x3ff), at);
      } else {
        at = this.#codePoint(unit, at);
      }
    }
    bytes[at++] = QUOTE;
    this.#length = at;
  }

  /** Writes one that is not verbatim at `start`, and returns its end. */
  #codePoint(point: number, start: number): number {
    if (point < 0x80 || (point >= 0xd800 && point < 0xe000)) {
      this.#length = start;
      this.ascii(ESCAPES[point] ?? escapeOf(point));
      return this.#length;
    }
    const bytes = this.#bytes;
    const continuations = point < 0x800 ? 1 : point < 0x1_0000 ? 2 : 3;
    let at = start;
    bytes[at++] = (0xff80 >> continuations) | (point >> (6 * continuations));
    for (let shift = 6 * (continuations - 1); shift >= 0; shift -= 6) {
      bytes[at++] = 0x80 | ((point >> shift) & 0x3f);
    }
    return at;
  }
}

function isVerbatim(unit: number): boolean {
  return unit >= SPACE && unit < 0x80 && unit !== QUOTE && unit !== BACKSLASH;
}

function unitAt(source: Uint8Array, offset: number): number {
  return (source[offset] as number) | ((source[offset + 1] as number) << 8);
}

function escapeOf(unit: number): string {
  return JSON.stringify(String.fromCharCode(unit)).slice(1, -1);
}

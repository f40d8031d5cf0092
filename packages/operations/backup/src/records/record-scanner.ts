// Finds record boundaries in a byte stream. A record is a JSON object; records are separated by whitespace and commas, and
// may be enclosed in one array.

export const NEWLINE = 0x0a;
const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const BRACKET_OPEN = 0x5b;
const BRACKET_CLOSE = 0x5d;
const BRACE_OPEN = 0x7b;
export const BRACE_CLOSE = 0x7d;

type Place = "between" | "in-object" | "in-text" | "after-backslash" | "in-something-else";

export class RecordScanner {
  #place: Place = "between";
  /** Braces and brackets that are open in the record. */
  #depth = 0;
  #lines = 0;
  #isInArray: boolean;
  /** Whether an array of records may still begin. */
  #isAtBeginning: boolean;

  constructor({ isInArray, isAtBeginning }: { readonly isInArray: boolean; readonly isAtBeginning: boolean }) {
    this.#isInArray = isInArray;
    this.#isAtBeginning = isAtBeginning;
  }

  /** Whether the scanner is inside an array of records. */
  get isInArray(): boolean {
    return this.#isInArray;
  }

  /** Newlines in the bytes scanned so far. */
  get lines(): number {
    return this.#lines;
  }

  /** Scans from `start` to the next first or last byte of a record, and returns its index; -1 if the chunk has none. */
  findBoundary(chunk: Uint8Array, start: number): number {
    for (let at = start; ; at++) {
      if (this.#place === "in-text") {
        at = skipPlainText(chunk, at);
      }
      if (at >= chunk.length) {
        return -1;
      }
      const byte = chunk[at] as number;
      this.#lines += byte === NEWLINE ? 1 : 0;
      if (this.#take(byte) !== "neither") {
        return at;
      }
    }
  }

  /** Continues after the record that has just begun, whose end the caller has found. It has no newline. */
  skipRecord(): void {
    this.#end();
  }

  /**
   * Classifies the next byte as a record's first, its last, or neither. Non-record text extends to the end of its line.
   */
  #take(byte: number): "first" | "last" | "neither" {
    switch (this.#place) {
      case "between":
        return this.#takeBetween(byte);
      case "in-object":
        return this.#takeInObject(byte);
      case "in-text":
        if (byte === QUOTE) {
          this.#place = "in-object";
        } else if (byte === BACKSLASH) {
          this.#place = "after-backslash";
        }
        // A JSON string cannot contain a newline: a quote is missing, so confine the error to this line.
        return byte === NEWLINE ? this.#end() : "neither";
      case "after-backslash":
        this.#place = "in-text";
        return "neither";
      case "in-something-else":
        return byte === NEWLINE ? this.#end() : "neither";
    }
  }

  #takeBetween(byte: number): "first" | "neither" {
    if (byte <= 0x20 || byte === COMMA) {
      return "neither";
    }
    if (byte === BRACKET_OPEN && this.#isAtBeginning) {
      this.#isInArray = true;
      this.#isAtBeginning = false;
      return "neither";
    }
    if (byte === BRACKET_CLOSE && this.#isInArray) {
      this.#isInArray = false;
      return "neither";
    }
    this.#isAtBeginning = false;
    this.#depth = 1;
    this.#place = byte === BRACE_OPEN ? "in-object" : "in-something-else";
    return "first";
  }

  #takeInObject(byte: number): "last" | "neither" {
    if (byte === QUOTE) {
      this.#place = "in-text";
    } else if (byte === BRACE_OPEN || byte === BRACKET_OPEN) {
      this.#depth += 1;
    } else if (byte === BRACE_CLOSE || byte === BRACKET_CLOSE) {
      this.#depth -= 1;
    }
    return this.#depth === 0 ? this.#end() : "neither";
  }

  #end(): "last" {
    this.#place = "between";
    return "last";
  }
}

/** The index of the next byte that matters inside a string. Most bytes of a large record are skipped here. */
function skipPlainText(chunk: Uint8Array, start: number): number {
  for (let at = start; at < chunk.length; at++) {
    const byte = chunk[at];
    if (byte === QUOTE || byte === BACKSLASH || byte === NEWLINE) {
      return at;
    }
  }
  return chunk.length;
}

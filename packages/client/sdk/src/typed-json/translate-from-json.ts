// Translates the text of a JSON object or array straight to V8's format, which costs a fraction of building the value first.
// It gives the same bytes as storedValueFromJson after parseJson. It declines whatever is rare or invalid, so those two word every error.
import { ByteWriter, sharedCopy } from "@kvorum/base";
import { type EncodedValue, VALUE_BYTES_MAX, VALUE_DEPTH_MAX } from "@kvorum/keyspace";
import { V8_HEADER, V8_HEADER_BYTES } from "../values/v8-format.ts";
import { v8Serializer } from "../values/v8-serializer.ts";
import { isInt32, writeString, zigzagOf } from "../values/write-primitive.ts";
import { declineUnless } from "./decline.ts";
import { decodeJsonValue } from "./decode-json-value.ts";
import { hashOf, OpenNames } from "./open-names.ts";
import { parseJson } from "./parse-json.ts";

interface Translated {
  readonly value: EncodedValue;
  /** The offset after it in the text. */
  readonly end: number;
}

const SPACE = 0x20;
const QUOTE = 0x22;
const DOLLAR = 0x24;
const COMMA = 0x2c;
const DIGIT_ZERO = 0x30;
const DIGIT_NINE = 0x39;
const COLON = 0x3a;
const BRACKET_OPEN = 0x5b;
const BACKSLASH = 0x5c;
const BRACKET_CLOSE = 0x5d;
const BRACE_OPEN = 0x7b;
const BRACE_CLOSE = 0x7d;

/** A varint of one byte. It precedes an array or a string, and is reserved before their length is known. */
const SHORT_LENGTH_MAX = 0x7f;
/** Any integer of so many digits is an int32. */
const SHORT_INTEGER_DIGITS = 9;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/y;
/** These two have the same bytes anywhere in a value, since they hold neither references nor padding. */
const NUMBERS = /\[[-+.,\deE\s]*\]/y;
const LEAF_FORM = /\{"\$(?:date|bigint|bytes|undefined)": ?(?:"[^"\\]*"|true)\}/y;

let sharedTranslator: Translator | undefined;

/** The value that begins at `start`, and the offset after it. Undefined if it declines. */
export function translateFromJson(text: string, start: number): Translated | undefined {
  const first = text.charCodeAt(start);
  sharedTranslator ??= new Translator();
  try {
    return first === BRACE_OPEN || first === BRACKET_OPEN ? sharedTranslator.translate(text, start) : undefined;
  } catch {
    return undefined;
  }
}

/** Each method that takes a `start` writes what begins there in the text, and returns the offset after it. */
class Translator {
  /** A typed array ignores a write past its end, so the length is checked only once. A ByteWriter takes twice the time. */
  readonly #bytes = new Uint8Array(VALUE_BYTES_MAX);
  readonly #view = new DataView(this.#bytes.buffer);
  readonly #names = new OpenNames();
  readonly #stringWriter = new ByteWriter();
  #length = 0;

  translate(text: string, start: number): Translated {
    this.#view.setUint16(0, V8_HEADER);
    this.#length = V8_HEADER_BYTES;
    this.#names.count = 0;
    const end = this.#value(text, start, 1);
    declineUnless(this.#length <= VALUE_BYTES_MAX);
    return { value: { encoding: "v8", data: sharedCopy(this.#bytes.subarray(0, this.#length)) }, end };
  }

  #value(text: string, start: number, depth: number): number {
    const first = text.charCodeAt(start);
    if (first === QUOTE) {
      return this.#string(text, start);
    }
    if (first === BRACE_OPEN || first === BRACKET_OPEN) {
      declineUnless(depth < VALUE_DEPTH_MAX);
      return first === BRACE_OPEN ? this.#object(text, start, depth) : this.#array(text, start, depth);
    }
    return first <= DIGIT_NINE ? this.#number(text, start) : this.#literal(text, start);
  }

  #object(text: string, start: number, depth: number): number {
    let at = skipSpace(text, start + 1);
    if (text.charCodeAt(at) === QUOTE && text.charCodeAt(at + 1) === DOLLAR) {
      // At the top level, a form may stand for another encoding.
      declineUnless(depth > 1);
      return this.#delegate(text, start, endOf(LEAF_FORM, text, start));
    }
    const names = this.#names;
    const first = names.count;
    this.#tag("o");
    while (text.charCodeAt(at) !== BRACE_CLOSE) {
      at = this.#name(text, names.count === first ? at : skipPast(COMMA, text, at), first);
      at = this.#value(text, skipPast(COLON, text, at), depth + 1);
    }
    this.#tag("{");
    this.#varint(names.count - first);
    names.count = first;
    return at + 1;
  }

  #array(text: string, start: number, depth: number): number {
    let at = skipSpace(text, start + 1);
    const initial = text.charCodeAt(at);
    // Whether its integers are written as doubles depends on all the elements.
    const end = initial !== QUOTE && initial <= DIGIT_NINE ? endOf(NUMBERS, text, start) : 0;
    if (end > 0) {
      return this.#delegate(text, start, end);
    }
    this.#tag("A");
    const lengthOffset = this.#length++;
    let length = 0;
    for (; text.charCodeAt(at) !== BRACKET_CLOSE; length++) {
      declineUnless(length < SHORT_LENGTH_MAX);
      at = this.#value(text, length === 0 ? at : skipPast(COMMA, text, at), depth + 1);
    }
    this.#bytes[lengthOffset] = length;
    this.#tag("$");
    this.#varint(0);
    this.#varint(length);
    return at + 1;
  }

  /** @param first as for OpenNames */
  #name(text: string, start: number, first: number): number {
    const bytes = this.#bytes;
    const offset = this.#length;
    declineUnless(text.charCodeAt(start) === QUOTE);
    const end = this.#shortString(text, start);
    const initial = bytes[offset + 2] as number;
    // An object puts its array indexes first.
    declineUnless(end > 0 && (initial < DIGIT_ZERO || initial > DIGIT_NINE));
    declineUnless(this.#names.add(hashOf(bytes, offset, this.#length), first));
    return end;
  }

  #string(text: string, start: number): number {
    return this.#shortString(text, start) || this.#otherString(text, start);
  }

  /** Latin-1 without escapes. Returns 0 for any other string. */
  #shortString(text: string, start: number): number {
    const bytes = this.#bytes;
    const offset = this.#length;
    for (let length = 0; length <= SHORT_LENGTH_MAX; length++) {
      const unit = text.charCodeAt(start + 1 + length);
      if (unit === QUOTE) {
        bytes[offset] = QUOTE;
        bytes[offset + 1] = length;
        this.#length = offset + 2 + length;
        return start + 2 + length;
      }
      if (!(unit >= SPACE && unit <= 0xff && unit !== BACKSLASH)) {
        break;
      }
      bytes[offset + 2 + length] = unit;
    }
    return 0;
  }

  #otherString(text: string, start: number): number {
    const end = endOf(STRING, text, start);
    const content: string = JSON.parse(text.slice(start, end));
    // The padding of a string depends on whether its offset is odd.
    const parity = this.#length % 2;
    this.#stringWriter.claim(parity);
    writeString(this.#stringWriter, content);
    this.#append(this.#stringWriter.takeCopy().subarray(parity));
    return end;
  }

  #number(text: string, start: number): number {
    let end = start;
    let integer = 0;
    let unit = text.charCodeAt(end);
    for (
      ;
      unit >= DIGIT_ZERO && unit <= DIGIT_NINE && end - start < SHORT_INTEGER_DIGITS;
      unit = text.charCodeAt(++end)
    ) {
      integer = 10 * integer + unit - DIGIT_ZERO;
    }
    const isComplete = unit === COMMA || unit === BRACE_CLOSE || unit === BRACKET_CLOSE;
    if (isComplete && (end === start + 1 || (end > start && text.charCodeAt(start) !== DIGIT_ZERO))) {
      this.#writeNumber(integer);
    } else {
      end = endOf(NUMBER, text, start);
      declineUnless(end > 0);
      this.#writeNumber(Number(text.slice(start, end)));
    }
    return end;
  }

  #writeNumber(value: number): void {
    if (isInt32(value)) {
      this.#tag("I");
      this.#varint(zigzagOf(value));
    } else {
      declineUnless(Math.abs(value) <= Number.MAX_SAFE_INTEGER);
      this.#tag("N");
      this.#view.setFloat64(this.#length, value, true);
      this.#length += Float64Array.BYTES_PER_ELEMENT;
    }
  }

  #literal(text: string, start: number): number {
    const first = text.charAt(start);
    const literal = first === "t" ? "true" : first === "f" ? "false" : "null";
    declineUnless(text.startsWith(literal, start));
    this.#tag(first === "t" ? "T" : first === "f" ? "F" : "0");
    return start + literal.length;
  }

  /** Writes a part by the general path. */
  #delegate(text: string, start: number, end: number): number {
    declineUnless(end > 0);
    this.#append(v8Serializer.serialize(decodeJsonValue(parseJson(text.slice(start, end)))).subarray(V8_HEADER_BYTES));
    return end;
  }

  /** @throws RangeError — the value is too large */
  #append(bytes: Uint8Array): void {
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  #tag(tag: string): void {
    this.#bytes[this.#length++] = tag.charCodeAt(0);
  }

  #varint(uint32: number): void {
    let rest = uint32;
    for (; rest >= 0x80; rest >>>= 7) {
      this.#bytes[this.#length++] = rest | 0x80;
    }
    this.#bytes[this.#length++] = rest;
  }
}

/** The offset after the match at `start`; 0 if there is none. */
function endOf(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : 0;
}

function skipPast(punctuation: number, text: string, start: number): number {
  declineUnless(text.charCodeAt(start) === punctuation);
  return skipSpace(text, start + 1);
}

/** Some encoders put one after a comma or a colon. */
function skipSpace(text: string, start: number): number {
  return text.charCodeAt(start) === SPACE ? start + 1 : start;
}

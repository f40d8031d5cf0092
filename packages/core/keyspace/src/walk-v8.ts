// Walks the structure of a V8 structured clone iteratively. V8 itself recurses for every level, and values may be
// nested deeper than it can read.
//
//   ff 0e .. ff 10            header: format 14, 15 (Node), 16 (Deno from 2.8 on)
//   o (key value)* { n        object
//   A n value*n (key value)* $ n n      array; - is a hole
//   a n (key value)* @ n n    sparse array
//   ; (key value)* : n        Map
//   ' value* , n              Set
//   r part* .                 error: E R F S T U give its class; m text, s text and c value: message, stack and cause
//   ^ n                       reference to the n-th object opened, 0-based
//   \ ...                     host object: Deno and Node each have their own form
//
// Anything else is a leaf: a tag and its data. Each n is a varint; 00 before a tag is padding.
import { ByteReader } from "@kvorum/base";

const HEADER_TAG = 0xff;
const FORMAT_OLDEST = 14;
const FORMAT_NEWEST = 16;
const DOUBLE_BYTES = 8;
const VIEW_TAG = 0x56;

export type V8Container = "o" | "A" | "a" | ";" | "'" | "r";
export type V8ErrorPart = "E" | "R" | "F" | "S" | "T" | "U" | "m" | "s" | "c";

/** A typed array or DataView. */
export interface V8View {
  /** V8's tag for the view's class. */
  readonly classTag: number;
  readonly byteOffset: number;
  readonly byteLength: number;
  readonly flags: number;
}

/** Receives the parts of a value in order. */
export interface V8Visitor {
  /** @param length the array length; 0 for other containers */
  open?(container: V8Container, length: number): void;
  close?(): void;
  /** Must read the rest of the leaf. References, holes and host objects count as leaves. */
  leaf(tag: string): void;
  /** Reports an error's class, or which of its fields the next value is. */
  errorPart?(part: V8ErrorPart): void;
}

const CLOSING_TAGS = { o: "{", A: "$", a: "@", ";": ":", "'": ",", r: "." } as const;

/** A reader positioned after the header. @throws KvorumError invalid_argument — an unknown format */
export function openV8(data: Uint8Array): ByteReader {
  const reader = new ByteReader(data, { what: "V8 value", code: "invalid_argument" });
  const format = reader.uint8() === HEADER_TAG ? reader.uint8() : 0;
  if (format < FORMAT_OLDEST || format > FORMAT_NEWEST) {
    reader.fail(`formats ${FORMAT_OLDEST} to ${FORMAT_NEWEST} are known`);
  }
  return reader;
}

/** Visits one value and returns its nesting depth. @throws KvorumError invalid_argument — malformed */
export function walkV8(reader: ByteReader, visitor: V8Visitor): number {
  const outerClosingTags: string[] = [];
  let closingTag = "";
  let depth = 0;
  /** The tag of an error field has been read, and its value is next. */
  let isPartNamed = false;
  do {
    const tag = readV8Tag(reader);
    if (closingTag === "." && !isPartNamed && tag !== ".") {
      isPartNamed = tag === "m" || tag === "s" || tag === "c";
      visitor.errorPart?.(tag as V8ErrorPart);
      continue;
    }
    isPartNamed = false;
    if (tag === closingTag) {
      skipCounts(tag, reader);
      closingTag = outerClosingTags.pop() ?? "";
      visitor.close?.();
    } else if (isContainer(tag)) {
      depth = Math.max(depth, outerClosingTags.push(closingTag));
      closingTag = CLOSING_TAGS[tag];
      const length = readLength(tag, reader);
      visitor.open?.(tag, length);
    } else {
      visitor.leaf(tag);
    }
  } while (closingTag !== "");
  return depth;
}

function isContainer(tag: string): tag is V8Container {
  return tag === "o" || tag === "A" || tag === "a" || tag === ";" || tag === "'" || tag === "r";
}

function readLength(container: V8Container, reader: ByteReader): number {
  return container === "A" || container === "a" ? reader.varint() : 0;
}

function skipCounts(closingTag: string, reader: ByteReader): void {
  if (closingTag !== ".") {
    reader.varint();
  }
  if (closingTag === "$" || closingTag === "@") {
    reader.varint();
  }
}

export function readV8Tag(reader: ByteReader): string {
  let byte = reader.uint8();
  while (byte === 0) {
    byte = reader.uint8();
  }
  return String.fromCharCode(byte);
}

/** @throws KvorumError invalid_argument — malformed, or a host object */
export function skipLeaf(tag: string, reader: ByteReader): void {
  switch (tag) {
    case '"':
    case "c":
    case "S":
      reader.skip(reader.varint());
      return;
    case "I":
    case "U":
      reader.varint();
      return;
    case "N":
    case "n":
    case "D":
      reader.skip(DOUBLE_BYTES);
      return;
    case "^":
      reader.varint();
      findV8View(reader);
      return;
    case "-":
    case "_":
    case "0":
    case "T":
    case "F":
    case "y":
    case "x":
      return;
    case "Z":
    case "z":
      // The lowest bit is the sign.
      reader.skip(Math.floor(reader.varint() / 2));
      return;
    case "s":
      skipText(reader);
      return;
    case "R":
      skipText(reader);
      reader.varint();
      return;
    case "B":
      reader.skip(reader.varint());
      findV8View(reader);
      return;
    case "~": {
      const length = reader.varint();
      reader.varint(); // maximum length
      reader.skip(length);
      findV8View(reader);
      return;
    }
    default:
      reader.fail(`an unknown tag ${JSON.stringify(tag)}`);
  }
}

function skipText(reader: ByteReader): void {
  const tag = readV8Tag(reader);
  if (tag !== '"' && tag !== "c" && tag !== "S") {
    reader.fail(`a text was expected, found tag ${JSON.stringify(tag)}`);
  }
  reader.skip(reader.varint());
}

/** A view is serialized immediately after its buffer. */
export function findV8View(reader: ByteReader): V8View | null {
  if (reader.peek() !== VIEW_TAG) {
    return null;
  }
  reader.uint8();
  return {
    classTag: reader.varint(),
    byteOffset: reader.varint(),
    byteLength: reader.varint(),
    flags: reader.varint(),
  };
}

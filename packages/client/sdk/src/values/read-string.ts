// Reads the strings of a V8 value, after their tag.
import type { ByteReader } from "@kvorum/base";

/** Up to this many characters, a loop is faster than a call into Buffer. */
const SHORT_STRING_LENGTH = 40;
/** Argument lists for String.fromCharCode, by length. Appending characters one by one would build a string for each. */
const CODE_UNITS: number[][] = [];

const NAME_SLOTS = 1024;
/** Recent property names, by hash. V8 must look up a new string in its own table before it can name a property. */
const NAMES: string[] = new Array(NAME_SLOTS).fill("");

export function readOneByteString(reader: ByteReader): string {
  const length = reader.varint();
  return latin1At(reader.source, reader.skip(length), length);
}

/** The same result as readOneByteString, for a string that is likely to recur. */
export function readOneByteName(reader: ByteReader): string {
  const length = reader.varint();
  const start = reader.skip(length);
  const bytes = reader.source;
  if (length === 0 || length > SHORT_STRING_LENGTH) {
    return latin1At(bytes, start, length);
  }
  let hash = 0;
  for (let i = 0; i < length; i++) {
    hash = (hash * 31 + (bytes[start + i] as number)) & (NAME_SLOTS - 1);
  }
  const recent = NAMES[hash] as string;
  if (recent.length === length && isAt(recent, bytes, start)) {
    return recent;
  }
  const name = latin1At(bytes, start, length);
  NAMES[hash] = name;
  return name;
}

export function readTwoByteString(reader: ByteReader): string {
  const lengthBytes = reader.varint();
  const start = reader.skip(lengthBytes);
  const bytes = reader.source;
  if (lengthBytes > 2 * SHORT_STRING_LENGTH) {
    return decode(bytes, start, lengthBytes, "utf16le");
  }
  const units = codeUnits(lengthBytes >>> 1);
  for (let i = 0; i < units.length; i++) {
    units[i] = (bytes[start + 2 * i] as number) | ((bytes[start + 2 * i + 1] as number) << 8);
  }
  return String.fromCharCode.apply(null, units);
}

function latin1At(bytes: Uint8Array, start: number, length: number): string {
  if (length > SHORT_STRING_LENGTH) {
    return decode(bytes, start, length, "latin1");
  }
  const units = codeUnits(length);
  for (let i = 0; i < length; i++) {
    units[i] = bytes[start + i] as number;
  }
  return String.fromCharCode.apply(null, units);
}

function isAt(text: string, bytes: Uint8Array, start: number): boolean {
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) !== bytes[start + i]) {
      return false;
    }
  }
  return true;
}

function codeUnits(length: number): number[] {
  CODE_UNITS[length] ??= Array.from({ length }, () => 0);
  return CODE_UNITS[length];
}

/** Not TextDecoder, which replaces lone surrogates and reads latin1 as windows-1252. */
function decode(bytes: Uint8Array, start: number, lengthBytes: number, encoding: "latin1" | "utf16le"): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, lengthBytes).toString(encoding);
}

// Encodes keys to bytes; see key-format.ts for the layout.

import { concatBytes, hexToBytes, isUint8Array, KvorumError } from "@kvorum/base";
import { writeFloat64 } from "./float64.ts";
import {
  BIGINT_SHORT_BYTES_MAX,
  complement,
  ESCAPE,
  type Key,
  type KeyPart,
  NUMBER_BYTES,
  SIGN_BIT,
  TAG,
} from "./key-format.ts";
import { KEY_BIGINT_BYTES_MAX } from "./limits.ts";

/** Numbers and plain ASCII strings, the usual parts, are written straight into the key. Others are encoded beforehand. */
type PreparedPart = number | string | Uint8Array;

const utf8Encoder = new TextEncoder();

/**
 * Encodes a key. All NaNs encode to the same key; -0 and 0 are distinct. A lone surrogate becomes U+FFFD, as in Deno.
 * @throws KvorumError invalid_argument — a part of an unsupported type, or a bigint of more than 255 bytes
 */
export function encodeKey(key: Key): Uint8Array {
  const parts = key.map(preparePart);
  const encoded = new Uint8Array(parts.reduce((sum: number, part) => sum + sizeOf(part), 0));
  let offset = 0;
  for (const part of parts) {
    if (typeof part === "number") {
      writeNumber(part, encoded, offset);
    } else if (typeof part === "string") {
      writePlainAscii(part, encoded, offset);
    } else {
      encoded.set(part, offset);
    }
    offset += sizeOf(part);
  }
  return encoded;
}

function sizeOf(part: PreparedPart): number {
  return typeof part === "number" ? 1 + NUMBER_BYTES : part.length + (typeof part === "string" ? 2 : 0);
}

function preparePart(part: KeyPart): PreparedPart {
  switch (typeof part) {
    case "string":
      return isPlainAscii(part) ? part : encodeEscaped(TAG.string, utf8Encoder.encode(part));
    case "number":
      return part;
    case "bigint":
      return encodeBigint(part);
    case "boolean":
      return Uint8Array.of(part ? TAG.true : TAG.false);
    default:
      if (isUint8Array(part)) {
        return encodeEscaped(TAG.bytes, part);
      }
      throw new KvorumError(
        "invalid_argument",
        `a key part is a Uint8Array, string, number, bigint or boolean, found ${part === null ? "null" : typeof part}`,
      );
  }
}

function encodeEscaped(tag: number, bytes: Uint8Array): Uint8Array {
  let zeros = 0;
  for (const byte of bytes) {
    zeros += byte === 0 ? 1 : 0;
  }
  const encoded = new Uint8Array(bytes.length + zeros + 2);
  encoded[0] = tag;
  let offset = 1;
  for (const byte of bytes) {
    encoded[offset++] = byte;
    if (byte === 0) {
      encoded[offset++] = ESCAPE;
    }
  }
  return encoded;
}

/** Whether each character is one byte that needs no escape. */
function isPlainAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit === 0 || unit >= 0x80) {
      return false;
    }
  }
  return true;
}

/** The terminating zero is already there. */
function writePlainAscii(text: string, target: Uint8Array, offset: number): void {
  target[offset] = TAG.string;
  for (let i = 0; i < text.length; i++) {
    target[offset + 1 + i] = text.charCodeAt(i);
  }
}

function writeNumber(value: number, target: Uint8Array, offset: number): void {
  const start = offset + 1;
  target[offset] = TAG.number;
  if (Number.isNaN(value)) {
    // NaN bit patterns are engine-specific: a key must not depend on them.
    target[start] = 0x7f;
    target[start + 1] = 0xf8;
  } else {
    writeFloat64(value, target, start);
  }
  const first = target[start] ?? 0;
  if (first >= SIGN_BIT) {
    complement(target, start, start + NUMBER_BYTES);
  } else {
    target[start] = first ^ SIGN_BIT;
  }
}

function encodeBigint(value: bigint): Uint8Array {
  if (value === 0n) {
    return Uint8Array.of(TAG.bigintZero);
  }
  const negative = value < 0n;
  const digits = (negative ? -value : value).toString(16);
  const magnitude = hexToBytes(digits.length % 2 === 0 ? digits : `0${digits}`);
  const length = magnitude.length;
  if (length > KEY_BIGINT_BYTES_MAX) {
    throw new KvorumError(
      "invalid_argument",
      `a bigint key part has at most ${KEY_BIGINT_BYTES_MAX} bytes of magnitude, found ${length}`,
    );
  }
  if (negative) {
    complement(magnitude, 0);
  }
  const head =
    length <= BIGINT_SHORT_BYTES_MAX
      ? [TAG.bigintZero + (negative ? -length : length)]
      : negative
        ? [TAG.bigintLongNegative, length ^ 0xff]
        : [TAG.bigintLongPositive, length];
  return concatBytes([Uint8Array.from(head), magnitude]);
}

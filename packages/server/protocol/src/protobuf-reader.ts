// Reads protobuf's wire format, for the few messages that are decoded without proto-loader.
import { KvorumError } from "@kvorum/base";

const WIRE_VARINT = 0;
const WIRE_FIXED64 = 1;
const WIRE_BYTES = 2;
const WIRE_FIXED32 = 5;

/** The fields of a message by number. An absent field has its default value. */
export class MessageFields {
  readonly #varints = new Map<number, number>();
  readonly #delimited: { readonly field: number; readonly bytes: Buffer }[] = [];

  /** @throws KvorumError invalid_argument — malformed */
  constructor(bytes: Buffer) {
    for (const cursor = { bytes, at: 0 }; cursor.at < bytes.length;) {
      const tag = readVarint(cursor);
      if (tag % 8 === WIRE_VARINT) {
        this.#varints.set(tag >>> 3, readVarint(cursor));
      } else if (tag % 8 === WIRE_BYTES) {
        this.#delimited.push({ field: tag >>> 3, bytes: take(cursor, readVarint(cursor)) });
      } else {
        skip(cursor, tag);
      }
    }
  }

  bool(number: number): boolean {
    return Boolean(this.#varints.get(number));
  }

  string(number: number): string {
    return this.bytes(number)?.toString() ?? "";
  }

  bytes(number: number): Buffer | undefined {
    return this.#delimited.findLast(({ field }) => field === number)?.bytes;
  }

  messages(number: number): MessageFields[] {
    return this.#delimited.filter(({ field }) => field === number).map(({ bytes }) => new MessageFields(bytes));
  }
}

interface Cursor {
  readonly bytes: Buffer;
  at: number;
}

/** Reads up to 64 bits. Only skipped fields use more than 32, so the higher bits need not be exact. */
export function readVarint(cursor: Cursor): number {
  let value = 0;
  for (let shift = 0; shift < 70; shift += 7) {
    const byte = cursor.bytes[cursor.at++];
    if (byte === undefined) {
      throw malformed(cursor, "a number is cut off");
    }
    value += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) {
      return value;
    }
  }
  throw malformed(cursor, "a number of more than ten bytes");
}

export function take(cursor: Cursor, length: number): Buffer {
  const start = cursor.at;
  const end = start + length;
  if (end > cursor.bytes.length) {
    throw malformed(cursor, `${length} bytes announced, ${cursor.bytes.length - start} left`);
  }
  cursor.at = end;
  return cursor.bytes.subarray(start, end);
}

export function skip(cursor: Cursor, tag: number): void {
  switch (tag % 8) {
    case WIRE_VARINT:
      readVarint(cursor);
      return;
    case WIRE_FIXED64:
      take(cursor, 8);
      return;
    case WIRE_BYTES:
      take(cursor, readVarint(cursor));
      return;
    case WIRE_FIXED32:
      take(cursor, 4);
      return;
    default:
      throw malformed(cursor, `a field with tag ${tag}`);
  }
}

function malformed({ bytes, at }: Cursor, problem: string): KvorumError {
  return new KvorumError("invalid_argument", `malformed frame: ${problem}, at byte ${at} of ${bytes.length}`);
}

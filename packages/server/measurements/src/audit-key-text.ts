// Formats keys for an audit, as in source code: `["cart","7",12n]`.
import { bytesToHex } from "@kvorum/base";
import {
  AFTER_EVERY_PART,
  decodeLeadingParts,
  isSingleKeyRange,
  type Key,
  type KeyPart,
  type KeyRange,
} from "@kvorum/keyspace";
import { AUDIT_KEY_TEXT_LENGTH_MAX } from "./limits.ts";

const PREFIX_SEPARATOR = " + ";

/** Formats a whole key. For bytes that are not a valid Deno KV key, shows the leading parts that decode. */
export function keyText(bytes: Uint8Array): string {
  return shortKeyText(partsText(decodeLeadingParts(bytes, Number.POSITIVE_INFINITY)));
}

/** The common prefix of each range, up to `partsMax` parts. Prefixes are deduplicated, in the order of the ranges. */
export function prefixText(ranges: readonly KeyRange[], partsMax: number): string {
  const [first, ...others] = ranges;
  if (first === undefined) {
    return "[]";
  }
  const text = partsText(commonKeyParts(first, partsMax));
  if (others.length === 0) {
    return shortKeyText(text);
  }
  const texts = new Set([text, ...others.map((range) => partsText(commonKeyParts(range, partsMax)))]);
  return shortKeyText([...texts].join(PREFIX_SEPARATOR));
}

/** The leading parts that all keys of the range share. */
export function commonKeyParts(range: KeyRange, partsMax: number): Key {
  const start = decodeLeadingParts(range.start, partsMax);
  if (isSingleKeyRange(range)) {
    return start;
  }
  const end = decodeLeadingParts(endWithoutMark(range.end), partsMax).map(keyPartText);
  const different = start.findIndex((part, i) => keyPartText(part) !== end[i]);
  return different === -1 ? start : start.slice(0, different);
}

/**
 * A prefix range ends with the prefix plus a byte that sorts last. After a string part, that byte would decode as an
 * escaped zero.
 */
function endWithoutMark(end: Uint8Array): Uint8Array {
  return end.at(-1) === AFTER_EVERY_PART ? end.subarray(0, -1) : end;
}

function partsText(parts: Key): string {
  return `[${parts.map(keyPartText).join(",")}]`;
}

export function keyPartText(part: KeyPart): string {
  if (part instanceof Uint8Array) {
    return `0x${bytesToHex(part)}`;
  }
  return typeof part === "string" ? JSON.stringify(part) : typeof part === "bigint" ? `${part}n` : String(part);
}

export function shortKeyText(text: string): string {
  return text.length <= AUDIT_KEY_TEXT_LENGTH_MAX ? text : `${text.slice(0, AUDIT_KEY_TEXT_LENGTH_MAX - 1)}…`;
}

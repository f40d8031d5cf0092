// Metrics group reads and writes by the first part of the key, as text. Applications use that part to name the record
// type, so users recognize it.
import { bytesToHex } from "@kvorum/base";
import { decodeLeadingParts } from "./decode-key.ts";
import type { KeyPart } from "./key-format.ts";
import { KEY_PREFIX_TEXT_LENGTH_MAX } from "./limits.ts";

/** The catch-all group: undecodable keys, full-keyspace ranges, and prefixes over the limit. */
export const KEY_PREFIX_OTHER = "(other)";

/**
 * Formats the first part of a key or range start as JSON-like text: `"cart"`, `7`, `7n`, `true`, `0x00ff`. Truncates
 * long parts. Never throws.
 */
export function keyPrefixOf(bytes: Uint8Array): string {
  const [first] = decodeLeadingParts(bytes, 1);
  return first === undefined ? KEY_PREFIX_OTHER : textOf(first).slice(0, KEY_PREFIX_TEXT_LENGTH_MAX);
}

function textOf(part: KeyPart): string {
  if (part instanceof Uint8Array) {
    return `0x${bytesToHex(part)}`;
  }
  return typeof part === "bigint" ? `${part}n` : (JSON.stringify(part) ?? KEY_PREFIX_OTHER);
}

// List cursors in Deno's format: the last key's bytes without the selector's common prefix, in padded base64url. A
// cursor is valid only for the selector and direction that produced it.
import { compareBytes, concatBytes, successorOf } from "@kvorum/base";
import type { ListRange } from "./list-selector.ts";

const BASE64URL_PATTERN = /^[A-Za-z0-9_-]*={0,2}$/;

/** The cursor that resumes after `key`, which lies in `range`. */
export function encodeCursor(range: ListRange, key: Uint8Array): string {
  const text = Buffer.from(key.subarray(range.commonPrefix.length)).toString("base64url");
  return text.padEnd(4 * Math.ceil(text.length / 4), "=");
}

/**
 * The rest of `range` after the cursor's key; empty (start ≥ end) if nothing remains.
 * @throws TypeError — "invalid cursor" if it cannot be decoded, "cursor out of bounds" as in rangeAfterKey
 */
export function rangeAfterCursor(range: ListRange, cursor: string, reverse: boolean): ListRange {
  if (typeof cursor !== "string" || cursor.length % 4 !== 0 || !BASE64URL_PATTERN.test(cursor)) {
    throw new TypeError("invalid cursor");
  }
  const key = concatBytes([range.commonPrefix, Buffer.from(cursor, "base64url")]);
  return rangeAfterKey(range, key, reverse);
}

/**
 * The rest of `range` after `key`. As in Deno, it is empty if `key` is past the far end.
 * @throws TypeError — "cursor out of bounds" if the result would exceed `range`
 */
export function rangeAfterKey(range: ListRange, key: Uint8Array, reverse: boolean): ListRange {
  const next = reverse ? key : successorOf(key);
  const isMore = reverse ? compareBytes(next, range.end) > 0 : compareBytes(next, range.start) < 0;
  if (isMore) {
    throw new TypeError("cursor out of bounds");
  }
  return reverse ? { ...range, end: next } : { ...range, start: next };
}

// Validates and encodes the caller's keys, with Deno's error messages. Written and checked keys must not be empty, and
// only a key passed to set may end in commitVersionstamp().
import { encodeKey, type KeyPart } from "@kvorum/keyspace";
import { checkingArguments } from "./deno-errors.ts";
import type { KvKey } from "./kv-types.ts";

/** Placeholder for the commit's versionstamp, as the last part of a key passed to set. All copies of the SDK share it. */
export const COMMIT_VERSIONSTAMP: unique symbol = Symbol.for("KvCommitVersionstamp");

export interface SetKey {
  /** Without the versionstamp placeholder. */
  readonly key: Uint8Array;
  /** Whether the commit's versionstamp is appended as the last part. */
  readonly versionstamped: boolean;
}

/** @throws TypeError — not an array, or an invalid key part */
export function encodeReadKey(key: KvKey): Uint8Array {
  if (!Array.isArray(key)) {
    throw new TypeError(`a key must be an array: received ${key === null ? "null" : typeof key}`);
  }
  return checkingArguments(() => encodeKey([...key].map(parseKeyPart)));
}

/** @throws TypeError — as encodeReadKey, or the key is empty */
export function encodeWriteKey(key: KvKey): Uint8Array {
  const encoded = encodeReadKey(key);
  if (encoded.length === 0) {
    throw new TypeError("key cannot be empty");
  }
  return encoded;
}

/** @throws TypeError — as encodeWriteKey; a key with only the versionstamp counts as empty */
export function encodeSetKey(key: KvKey): SetKey {
  const versionstamped = Array.isArray(key) && key.at(-1) === COMMIT_VERSIONSTAMP;
  return { key: encodeWriteKey(versionstamped ? key.slice(0, -1) : key), versionstamped };
}

/** As in Deno, any view counts as its bytes. */
function parseKeyPart(part: unknown): KeyPart {
  if (typeof part === "string" || typeof part === "number" || typeof part === "bigint" || typeof part === "boolean") {
    return part;
  }
  if (!ArrayBuffer.isView(part)) {
    throw new TypeError("expected string, number, bigint, ArrayBufferView, boolean");
  }
  return new Uint8Array(part.buffer, part.byteOffset, part.byteLength);
}

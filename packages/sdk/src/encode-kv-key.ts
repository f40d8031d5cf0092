// Keys as they come from the caller, in their encoded form. What Deno refuses is refused with its texts; keys that are written or
// checked may not be empty, and only a key that is set may end in what commitVersionstamp() gives.
import { encodeKey, type KeyPart } from "@kvorum/keyspace";
import { checkingArguments } from "./deno-errors.ts";
import type { KvKey } from "./kv-types.ts";

/** Stands for the versionstamp of the commit, as the last part of a key that is set. */
export const COMMIT_VERSIONSTAMP: unique symbol = Symbol("KvCommitVersionstamp");

export interface SetKey {
  /** Without the part that stands for the versionstamp. */
  readonly key: Uint8Array;
  /** The versionstamp of the commit follows as one more part. */
  readonly versionstamped: boolean;
}

/** @throws TypeError — not an array, or with a part that no key may have */
export function encodeReadKey(key: KvKey): Uint8Array {
  if (!Array.isArray(key)) {
    throw new TypeError(`a key must be an array: received ${key === null ? "null" : typeof key}`);
  }
  return checkingArguments(() => encodeKey([...key].map(parseKeyPart)));
}

/** @throws TypeError — as encodeReadKey, or an empty one */
export function encodeWriteKey(key: KvKey): Uint8Array {
  const encoded = encodeReadKey(key);
  if (encoded.length === 0) {
    throw new TypeError("key cannot be empty");
  }
  return encoded;
}

/** @throws TypeError — as encodeWriteKey; nothing but the versionstamp is an empty key too */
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

// Keys whose last part is the versionstamp of their own commit, which is unknown until the commit has a log position.
import { concatBytes } from "@kvorum/base";
import { encodeKey } from "./encode-key.ts";
import { TAG } from "./key-format.ts";
import { type Versionstamp, versionstampToHex } from "./versionstamp.ts";

const PART_BYTES = 22;

/** Appends the versionstamp to `key` as a string part of 20 hex digits: 02 · digits · 00. */
export function versionstampedKey(key: Uint8Array, versionstamp: Versionstamp): Uint8Array {
  return concatBytes([key, encodeKey([versionstampToHex(versionstamp)])]);
}

/** The last part of `key`, if it has the form that versionstampedKey appends. */
export function findKeyVersionstamp(key: Uint8Array): string | undefined {
  if (key.at(-PART_BYTES) !== TAG.string || key.at(-1) !== 0) {
    return undefined;
  }
  const digits = String.fromCharCode(...key.subarray(1 - PART_BYTES, -1));
  return /^[0-9a-f]+$/.test(digits) ? digits : undefined;
}

// Keys whose last part is the versionstamp of their own commit, which is unknown until the commit has a log position.
import { concatBytes } from "@kvorum/base";
import { encodeKey } from "./encode-key.ts";
import { type Versionstamp, versionstampToHex } from "./versionstamp.ts";

/** Appends the versionstamp to `key` as a string part of 20 hex digits: 02 · digits · 00. */
export function versionstampedKey(key: Uint8Array, versionstamp: Versionstamp): Uint8Array {
  return concatBytes([key, encodeKey([versionstampToHex(versionstamp)])]);
}

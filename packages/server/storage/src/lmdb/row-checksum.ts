// State format 3: every stored value ends with the CRC-32 of its key and value. LMDB has no checksums of its own.
//
// The checksum exists only in the file. Snapshots, backups and digests carry plain rows, as in earlier releases.
import { crc32Of, sharedBytes } from "@kvorum/base";

const CHECKSUM_BYTES = 4;

export function withRowChecksum(key: Uint8Array, value: Uint8Array): Uint8Array {
  const stored = sharedBytes(value.length + CHECKSUM_BYTES);
  stored.set(value);
  const checksum = checksumOf(key, value);
  for (let i = 0; i < CHECKSUM_BYTES; i++) {
    stored[value.length + i] = checksum >>> (8 * i);
  }
  return stored;
}

/** A view of the value; null if the row is corrupt. */
export function verifiedValue(key: Uint8Array, stored: Uint8Array): Uint8Array | null {
  const length = stored.length - CHECKSUM_BYTES;
  if (length < 0) {
    return null;
  }
  const value = stored.subarray(0, length);
  const checksum = checksumOf(key, value);
  for (let i = 0; i < CHECKSUM_BYTES; i++) {
    if (stored[length + i] !== ((checksum >>> (8 * i)) & 0xff)) {
      return null;
    }
  }
  return value;
}

function checksumOf(key: Uint8Array, value: Uint8Array): number {
  return crc32Of(value, crc32Of(key));
}

// CRC-32 (IEEE 802.3), the checksum of entries on disk and on the wire.
import crc32 from "crc-32";

/** The CRC-32 of `bytes` as an unsigned 32-bit integer. Pass `previous` to continue a running checksum. */
export function crc32Of(bytes: Uint8Array, previous = 0): number {
  return crc32.buf(bytes, previous) >>> 0;
}

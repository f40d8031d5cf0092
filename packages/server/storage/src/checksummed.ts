// Bytes prefixed with a CRC-32, for records other than entry frames, which have their own.
import { concatBytes, crc32Of, dataViewOf, KvorumError } from "@kvorum/base";

const CHECKSUM_BYTES = 4;

/** Returns `body` prefixed with its checksum. */
export function withChecksum(body: Uint8Array): Uint8Array {
  const checksum = new Uint8Array(CHECKSUM_BYTES);
  new DataView(checksum.buffer).setUint32(0, crc32Of(body));
  return concatBytes([checksum, body]);
}

/**
 * Verifies the output of `withChecksum` and returns its body, as a view.
 * @throws KvorumError data_corrupt — too short, or a checksum mismatch
 */
export function checkedBody(bytes: Uint8Array, what: string): Uint8Array {
  if (bytes.length < CHECKSUM_BYTES) {
    throw new KvorumError("data_corrupt", `a ${what} has at least ${CHECKSUM_BYTES} bytes, found ${bytes.length}`);
  }
  const stored = dataViewOf(bytes).getUint32(0);
  const body = bytes.subarray(CHECKSUM_BYTES);
  const computed = crc32Of(body);
  if (stored !== computed) {
    throw new KvorumError("data_corrupt", `${what} checksum: stored ${stored}, computed ${computed}`);
  }
  return body;
}

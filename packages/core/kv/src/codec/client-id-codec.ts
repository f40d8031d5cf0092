// Encodes a client id as 16 bytes, for commands and as its key in the dedup table.
import { bytesToHex, type ClientId, copyBytes, equalBytes, hexToBytes, parseClientId } from "@kvorum/base";

export const CLIENT_ID_BYTES = 16;

/**
 * Caches the last converted id: consecutive commands tend to share a client, and the conversion costs as much as the
 * rest of a command.
 */
let last = { clientId: parseClientId("00".repeat(CLIENT_ID_BYTES)), bytes: hexToBytes("00".repeat(CLIENT_ID_BYTES)) };

/** The caller must not modify the result. */
export function clientIdToBytes(clientId: ClientId): Uint8Array {
  if (clientId !== last.clientId) {
    last = { clientId, bytes: hexToBytes(clientId) };
  }
  return last.bytes;
}

/** @throws KvorumError invalid_argument — not 16 bytes */
export function clientIdFromBytes(bytes: Uint8Array): ClientId {
  if (!equalBytes(bytes, last.bytes)) {
    last = { clientId: parseClientId(bytesToHex(bytes)), bytes: copyBytes(bytes, 0, CLIENT_ID_BYTES) };
  }
  return last.clientId;
}

// Tells peers the history of this node's data (history-gate.ts of replica): in the first frame of a stream, and whenever it changes.
// Bytes: f64 id · f64 start, 0: unknown · u8 is live. Release 0.2.0 sends and compares only the id, in a stream's metadata.
import type { Metadata } from "@grpc/grpc-js";
import { ByteReader, ByteWriter } from "@kvorum/base";
import type { History } from "@kvorum/replica";

const HISTORY_KEY = "kvorum-history";
const EMPTY = "empty";

export function advertiseHistory(metadata: Metadata, own: History | null): void {
  metadata.set(HISTORY_KEY, String(own?.id ?? EMPTY));
}

/** That of a caller, until a frame says more. Releases that send none were never restored. */
export function advertisedHistoryOf(metadata: Metadata): History | null {
  const id = metadata.get(HISTORY_KEY)[0]?.toString() ?? "0";
  return id === EMPTY ? null : { id: Number(id), startedAtMs: null, isLive: false };
}

export function encodeHistory({ id, startedAtMs, isLive }: History): Uint8Array {
  const writer = new ByteWriter();
  writer.float64(id);
  writer.float64(startedAtMs ?? 0);
  writer.uint8(isLive ? 1 : 0);
  return writer.take();
}

/** @throws KvorumError data_corrupt — malformed */
export function decodeHistory(bytes: Uint8Array): History {
  const reader = new ByteReader(bytes, { what: "history of a peer", code: "data_corrupt" });
  return { id: reader.float64(), startedAtMs: reader.float64() || null, isLive: reader.uint8() === 1 };
}

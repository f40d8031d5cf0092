// Tells peers the history of this node's data (history-gate.ts of replica): in a stream's metadata, in the first frame after each change,
// and in the error with which a stream is refused.
//
// A frame starts with the fields of release 0.3.0: f64 number · f64 start, 0: unknown · u8 is live. The history record follows. Release
// 0.2.0 sends and compares only the number, in the metadata.
import type { Metadata } from "@grpc/grpc-js";
import { ByteReader, ByteWriter } from "@kvorum/base";
import { historyNumberOf } from "@kvorum/kv";
import { createHistory, decodeHistory, encodeHistory, type History, legacyHistoryId } from "@kvorum/replica";

const NUMBER_KEY = "kvorum-history";
const RECORD_KEY = "kvorum-history-record";
const EMPTY = "empty";
/** A node of release 0.3.0 would stop for a live history that it takes for a later one. */
const NOT_LIVE = 0;

export function advertiseHistory(metadata: Metadata, own: History | null): void {
  metadata.set(NUMBER_KEY, own === null ? EMPTY : String(historyNumberOf(own.id)));
  if (own !== null) {
    metadata.set(RECORD_KEY, historyToText(own));
  }
}

/**
 * The history of a caller, until a frame says more. Releases that send none were never restored.
 * @throws KvorumError data_corrupt — malformed
 */
export function advertisedHistoryOf(metadata: Metadata): History | null {
  const record = metadata.get(RECORD_KEY)[0]?.toString();
  if (record !== undefined) {
    return historyFromText(record);
  }
  const number = metadata.get(NUMBER_KEY)[0]?.toString() ?? "0";
  return number === EMPTY ? null : createHistory(legacyHistoryId(null, Number(number)), "committed");
}

export function historyToText(history: History): string {
  return Buffer.from(encodeHistory(history)).toString("base64");
}

/** @throws KvorumError data_corrupt — malformed */
export function historyFromText(text: string): History {
  return decodeHistory(Buffer.from(text, "base64"));
}

export function historyToFrame(history: History): Uint8Array {
  const writer = new ByteWriter();
  writer.float64(historyNumberOf(history.id));
  writer.float64(history.startedAtMs);
  writer.uint8(NOT_LIVE);
  writer.raw(encodeHistory(history));
  return writer.take();
}

/** @throws KvorumError data_corrupt — malformed */
export function historyFromFrame(bytes: Uint8Array): History {
  const reader = new ByteReader(bytes, { what: "history of a peer", code: "data_corrupt" });
  const [number, startedAtMs] = [reader.float64(), reader.float64(), reader.uint8()];
  return reader.remaining > 0
    ? decodeHistory(reader.raw(reader.remaining))
    : { ...createHistory(legacyHistoryId(startedAtMs, number), "committed"), startedAtMs };
}

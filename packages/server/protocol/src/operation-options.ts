// The fields of operations that 0.2.0 lacks. They travel beside the operation, where its nodes ignore them.
// u8 1 · f64 `timesFromMs` of a commit | u8 2: `withExpiry` of a read.
import { type ByteReader, type ByteWriter, createWallMs, type WallMs } from "@kvorum/base";
import type { Operation } from "@kvorum/kv";

const TIMES_FROM = 1;
const WITH_EXPIRY = 2;

export type OperationOptions = { readonly timesFromMs: WallMs } | { readonly withExpiry: true };

export function findOptions(operation: Operation): OperationOptions | undefined {
  if (operation.kind === "commit") {
    return operation.timesFromMs === undefined ? undefined : { timesFromMs: operation.timesFromMs };
  }
  return operation.kind === "read" && operation.withExpiry ? { withExpiry: true } : undefined;
}

export function writeOptions(writer: ByteWriter, options: OperationOptions): void {
  writer.uint8("timesFromMs" in options ? TIMES_FROM : WITH_EXPIRY);
  if ("timesFromMs" in options) {
    writer.float64(options.timesFromMs);
  }
}

/** @throws KvorumError with the reader's code — malformed input */
export function readOptions(reader: ByteReader): OperationOptions {
  const kind = reader.uint8();
  if (kind === TIMES_FROM) {
    return { timesFromMs: readWallMs(reader) };
  }
  return kind === WITH_EXPIRY ? { withExpiry: true } : reader.fail(`an option of unknown kind ${kind}`);
}

export function readWallMs(reader: ByteReader): WallMs {
  const atMs = reader.float64();
  return Number.isSafeInteger(atMs) && atMs >= 0 ? createWallMs(atMs) : reader.fail(`a time of ${atMs} ms`);
}

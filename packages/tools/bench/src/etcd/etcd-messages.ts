// The gRPC wire encoding of the two benchmarked requests, etcdserverpb.PutRequest and RangeRequest. They are encoded by
// hand, since a generic codec would cost the client more than the rest of the call.
import { assert } from "@kvorum/base";

/** The frame header: the compression flag (off), then the message length. */
const HEAD_BYTES = 5;
/** The largest length that protobuf encodes in one byte. */
const FIELD_BYTES_MAX = 127;

/** Field numbers with their wire type: 2 for bytes, 0 for a varint. */
const KEY = (1 << 3) | 2;
const VALUE = (2 << 3) | 2;
const SERIALIZABLE = (7 << 3) | 0;

export function putRequest(key: Buffer, value: Buffer): Buffer {
  return frame([...bytesField(KEY, key), ...bytesField(VALUE, value)]);
}

/** Reads one key. @param serializable read the node's local state; otherwise the read is linearizable */
export function rangeRequest(key: Buffer, { serializable }: { readonly serializable: boolean }): Buffer {
  return frame([...bytesField(KEY, key), ...(serializable ? [Buffer.of(SERIALIZABLE, 1)] : [])]);
}

function bytesField(tag: number, bytes: Buffer): readonly Buffer[] {
  assert(bytes.length <= FIELD_BYTES_MAX, `a field has at most ${FIELD_BYTES_MAX} bytes, found ${bytes.length}`);
  return [Buffer.of(tag, bytes.length), bytes];
}

function frame(parts: readonly Buffer[]): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(
    parts.reduce((sum, part) => sum + part.length, 0),
    1,
  );
  return Buffer.concat([head, ...parts]);
}

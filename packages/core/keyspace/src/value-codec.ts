// Encodes JavaScript values as Deno KV stores them: a top-level Uint8Array verbatim, a KvU64 as eight little-endian
// bytes, and anything else by V8's structured clone. Values are opaque to the store.
//
// The serializer depends on the runtime, so it is injected as a port.
import { dataViewOf, isUint8Array, KvorumError, sharedCopy } from "@kvorum/base";
import { isKvU64, KvU64 } from "./kv-u64.ts";
import { U64_VALUE_BYTES, VALUE_BYTES_MAX } from "./limits.ts";

/** The encoding of a value's bytes: KV Connect's VE_V8, VE_LE64 and VE_BYTES. */
export type ValueEncoding = "v8" | "le64" | "bytes";

/** A value as it is stored and shipped. The bytes must not be modified. */
export interface EncodedValue {
  readonly encoding: ValueEncoding;
  readonly data: Uint8Array;
}

/** V8's structured clone. */
export interface ValueSerializer {
  /** @throws DataCloneError — a function, a symbol or another uncloneable value */
  serialize(value: unknown): Uint8Array;
  deserialize(bytes: Uint8Array): unknown;
}

const V8_HEADER_TAG = 0xff;
/**
 * V8 14.9 (Deno 2.8 and later) writes format 16, which is otherwise identical to 15 below 4 GB (denoland/deno#35118).
 */
const V8_FORMAT_NEWEST = 16;
/** The newest format that Node 26's V8 reads. */
const V8_FORMAT_READABLE = 15;

/**
 * Encodes `value` for storage. Copies the caller's bytes.
 * @throws KvorumError invalid_argument — more than 65,536 bytes (Deno's message)
 * @throws DataCloneError from the serializer, unchanged — the value cannot be cloned
 */
export function encodeValue(value: unknown, serializer: ValueSerializer): EncodedValue {
  const encoded = encodeAnySize(value, serializer);
  if (encoded.data.length > VALUE_BYTES_MAX) {
    throw new KvorumError("invalid_argument", `Value too large (max ${VALUE_BYTES_MAX} bytes)`);
  }
  return encoded;
}

/**
 * Decodes a value. The result shares no memory with `encoded`, which is not modified.
 * @throws KvorumError invalid_argument — the bytes are invalid for the encoding
 */
export function decodeValue(encoded: EncodedValue, serializer: ValueSerializer): unknown {
  switch (encoded.encoding) {
    case "bytes":
      return new Uint8Array(encoded.data);
    case "le64":
      return decodeU64(encoded.data);
    case "v8":
      return decodeV8(encoded.data, serializer);
  }
}

/** encodeValue for a caller that checks the size later. */
export function encodeAnySize(value: unknown, serializer: ValueSerializer): EncodedValue {
  if (isUint8Array(value)) {
    return { encoding: "bytes", data: sharedCopy(value) };
  }
  if (isKvU64(value)) {
    return { encoding: "le64", data: encodeU64(new KvU64(value.value)) };
  }
  return { encoding: "v8", data: serializer.serialize(value) };
}

function encodeU64(value: KvU64): Uint8Array {
  const data = new Uint8Array(U64_VALUE_BYTES);
  new DataView(data.buffer).setBigUint64(0, value.value, true);
  return data;
}

function decodeU64(data: Uint8Array): KvU64 {
  if (data.length !== U64_VALUE_BYTES) {
    throw new KvorumError("invalid_argument", `a KvU64 has ${U64_VALUE_BYTES} bytes, found ${data.length}`);
  }
  return new KvU64(dataViewOf(data).getBigUint64(0, true));
}

function decodeV8(data: Uint8Array, serializer: ValueSerializer): unknown {
  const isNewest = data[0] === V8_HEADER_TAG && data[1] === V8_FORMAT_NEWEST;
  const readable = isNewest ? new Uint8Array(data) : data;
  if (isNewest) {
    readable[1] = V8_FORMAT_READABLE;
  }
  try {
    return serializer.deserialize(readable);
  } catch (cause) {
    throw cause instanceof KvorumError
      ? cause
      : new KvorumError("invalid_argument", `a V8 value of ${data.length} bytes cannot be read`, { cause });
  }
}

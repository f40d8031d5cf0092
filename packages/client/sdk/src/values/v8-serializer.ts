// The serializer for ordinary values. It implements V8's format without node:v8 (ADR 22).
import { convertNested, VALUE_DEPTH_MAX, type ValueSerializer } from "@kvorum/keyspace";
import { DataCloneError } from "../deno-errors.ts";
import { readValue } from "./read-value.ts";
import { UndecodableValue } from "./undecodable-value.ts";
import { type PendingBlob, writeValue } from "./write-value.ts";

const DEEP_VALUES = new WeakMap<object, Uint8Array>();

/** For callers that cannot wait for a Blob's contents. */
export const v8Serializer: ValueSerializer = createSerializer(() => {
  throw new DataCloneError("#<Blob> could not be cloned.");
});

/** @param onBlob must complete the serialized bytes before they are used */
export function createSerializer(onBlob: (pending: PendingBlob) => void): ValueSerializer {
  return {
    serialize: (value) =>
      value instanceof UndecodableValue ? value.bytes.slice() : convertNested(() => writeValue(value, onBlob)),
    deserialize,
  };
}

/** The bytes that `value` was read from, if it is nested too deep to be written again. */
export function bytesOfDeepValue(value: unknown): Uint8Array | undefined {
  return typeof value === "object" && value !== null ? DEEP_VALUES.get(value) : undefined;
}

/** @throws UndecodableValue */
function deserialize(bytes: Uint8Array): unknown {
  try {
    const { value, depth } = readValue(bytes);
    if (depth > VALUE_DEPTH_MAX) {
      DEEP_VALUES.set(value as object, bytes);
    }
    return value;
  } catch (cause) {
    throw new UndecodableValue(bytes, cause);
  }
}

/** The `encodeV8` and `decodeV8` options of @deno/kv, with which it shares values with Deno and the SDK. */
export const v8Codec: {
  readonly encodeV8: (value: unknown) => Uint8Array;
  readonly decodeV8: (bytes: Uint8Array) => unknown;
} = {
  // Copied, because serialized bytes share their buffer with other values.
  encodeV8: (value) => v8Serializer.serialize(value).slice(),
  decodeV8: deserialize,
};

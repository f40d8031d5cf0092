// Typed JSON for keys and values in their stored encoding, including those that this runtime cannot decode.
import { equalBytes, KvorumError } from "@kvorum/base";
import { decodeKey, decodeValue, type EncodedValue, encodeKey, encodeValue } from "@kvorum/keyspace";
import { V8_HEADER_BYTES } from "../values/v8-format.ts";
import { v8Serializer } from "../values/v8-serializer.ts";
import { bytesFrom, decodeJsonValue } from "./decode-json-value.ts";
import { encodeJsonValue } from "./encode-json-value.ts";
import { findForm, isJsonObject, type Json, type JsonObject } from "./json-form.ts";
import { translateToJson } from "./translate-to-json.ts";

/** `{key}`, or `{keyBytes}` in base64 if the bytes are not an encoded tuple. */
export function storedKeyToJson(key: Uint8Array): JsonObject {
  try {
    const parts = decodeKey(key);
    if (equalBytes(encodeKey(parts), key)) {
      return { key: encodeJsonValue(parts) };
    }
  } catch (error) {
    if (KvorumError.from(error).code !== "invalid_argument") {
      throw error;
    }
  }
  return { keyBytes: Buffer.from(key).toString("base64") };
}

/** The text of typed JSON if that encodes to the same bytes again, otherwise of the stored bytes as `$v8`. */
export function storedValueToJsonText(value: EncodedValue): string {
  if (value.encoding !== "v8") {
    return JSON.stringify(encodeJsonValue(decodeValue(value, v8Serializer)));
  }
  return translateToJson(value.data) ?? findTypedText(value) ?? JSON.stringify(exactFormOf(value));
}

/** Typed JSON for display: the stored bytes, as `$v8`, only if they cannot be decoded. */
export function readableValueToJson(value: EncodedValue): Json {
  try {
    return encodeJsonValue(decodeValue(value, v8Serializer));
  } catch {
    return exactFormOf(value);
  }
}

/** A top-level `$v8` is stored as given, without being decoded. */
export function storedValueFromJson(document: Json): EncodedValue {
  const form = isJsonObject(document) ? findForm(document) : undefined;
  return form?.name === "$v8"
    ? { encoding: "v8", data: new Uint8Array(bytesFrom(form.name, form.content)) }
    : encodeValue(decodeJsonValue(document), v8Serializer);
}

function exactFormOf({ data }: EncodedValue): Json {
  return { $v8: Buffer.from(data).toString("base64") };
}

/** Undefined where JSON and its typed forms do not give the same bytes again. */
function findTypedText(value: EncodedValue): string | undefined {
  try {
    const document = encodeJsonValue(decodeValue(value, v8Serializer));
    const again = encodeValue(decodeJsonValue(document), v8Serializer);
    return again.encoding === "v8" && isSameV8(again.data, value.data) ? JSON.stringify(document) : undefined;
  } catch {
    // Bytes that this V8 cannot decode, or a value too deep for JSON, are kept as bytes.
    return undefined;
  }
}

/** The second byte is the version of the format, which differs between the V8 of Deno and that of Node. */
function isSameV8(one: Uint8Array, other: Uint8Array): boolean {
  return one[0] === other[0] && Buffer.compare(one.subarray(V8_HEADER_BYTES), other.subarray(V8_HEADER_BYTES)) === 0;
}

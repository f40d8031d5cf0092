// Typed JSON for keys and values in their stored encoding, including those that this runtime cannot decode.
import { equalBytes, KvorumError } from "@kvorum/base";
import { decodeKey, decodeValue, type EncodedValue, encodeKey, encodeValue } from "@kvorum/keyspace";
import { readValue } from "../values/read-value.ts";
import { v8Serializer } from "../values/v8-serializer.ts";
import { bytesFrom, decodeJsonValue } from "./decode-json-value.ts";
import { encodeJsonValue } from "./encode-json-value.ts";
import { findForm, isJsonObject, type Json, type JsonObject } from "./json-form.ts";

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

/** The text of typed JSON if an import of it gives an equal value, otherwise of the stored bytes as `$v8`. */
export function storedValueToJsonText(value: EncodedValue): string {
  if (value.encoding !== "v8") {
    return JSON.stringify(encodeJsonValue(decodeValue(value, v8Serializer)));
  }
  return findTypedText(value) ?? JSON.stringify(exactFormOf(value));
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

/**
 * Undefined unless an import gives an equal value. V8 has several encodings of one value, but our serializer has only one, and
 * it keeps every difference that a program can see. So two values are equal if it gives them the same bytes.
 */
function findTypedText({ data }: EncodedValue): string | undefined {
  try {
    const { value, hasNodeBuffer } = readValue(data);
    const document = encodeJsonValue(value);
    const imported = encodeValue(decodeJsonValue(document), v8Serializer);
    const isEqual =
      imported.encoding === "v8" &&
      (equalBytes(imported.data, data) || equalBytes(imported.data, v8Serializer.serialize(value)));
    return isEqual && !hasNodeBuffer && !isExactForm(document) ? JSON.stringify(document) : undefined;
  } catch {
    // Bytes that this runtime cannot decode, or a value too deep or too large for an import, are kept as bytes.
    return undefined;
  }
}

function isExactForm(document: Json): boolean {
  return isJsonObject(document) && findForm(document)?.name === "$v8";
}

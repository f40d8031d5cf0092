// Stored keys and values as the text that the Data view shows. Bytes that cannot be decoded are shown as bytes.
import { inspect } from "node:util";
import { bytesToHex } from "@kvorum/base";
import { decodeValue, type EncodedValue, KvU64, versionstampToHex } from "@kvorum/keyspace";
import type { KvEntry } from "@kvorum/kv";
import { v8Serializer } from "@kvorum/sdk";
import { type Json, readableValueToJson, storedKeyToJson } from "@kvorum/sdk/typed-json";
import { type EntryKey, type EntrySummary, UNDECODABLE, type ValueSummary } from "../protocol/api.ts";
import { PREVIEW_CHARACTERS_MAX } from "./limits.ts";
import { typeOf } from "./type-changes.ts";

const ONE_LINE = { depth: 2, maxArrayLength: 20, compact: true, breakLength: Number.POSITIVE_INFINITY };
/** A typed form such as `{"$date": "…"}` that JSON.stringify has spread over three lines. */
const SCALAR_FORM = /\{\n *("\$\w+": [^\n]*)\n *\}/g;

export function summarizeEntry({ key, value, versionstamp }: KvEntry): EntrySummary {
  return { ...describeKey(key), ...summarizeValue(value), versionstamp: versionstampToHex(versionstamp) };
}

export function describeKey(bytes: Uint8Array): EntryKey {
  const { key } = storedKeyToJson(bytes);
  const id = bytesToHex(bytes);
  return { id, key: Array.isArray(key) ? `[${key.map(jsonText).join(", ")}]` : `0x${id}` };
}

export function summarizeValue(encoded: EncodedValue): ValueSummary {
  const decoded = tryDecode(encoded);
  const text = decoded === null ? `0x${bytesToHex(encoded.data)}` : oneLine(decoded.value);
  return {
    type: decoded === null ? UNDECODABLE : typeOf(decoded.value),
    preview: text.length > PREVIEW_CHARACTERS_MAX ? `${text.slice(0, PREVIEW_CHARACTERS_MAX)}…` : text,
    sizeBytes: encoded.data.length,
  };
}

/** Typed JSON for the editor. */
export function valueText(encoded: EncodedValue): string {
  return jsonText(readableValueToJson(encoded));
}

/** Null: this runtime cannot read the bytes. */
export function tryDecode(encoded: EncodedValue): { readonly value: unknown } | null {
  try {
    return { value: decodeValue(encoded, v8Serializer) };
  } catch {
    return null;
  }
}

function oneLine(value: unknown): string {
  return inspect(value instanceof KvU64 ? value.value : value, ONE_LINE).replace(/\n */g, " ");
}

/** U+FFFD is escaped because the parser takes a literal one for damaged input. */
function jsonText(document: Json): string {
  return JSON.stringify(document, null, 2).replace(SCALAR_FORM, "{$1}").replaceAll("\uFFFD", "\\ufffd");
}

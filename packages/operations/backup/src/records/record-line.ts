// Encodes and decodes one JSON line of an export. The first line of a file is the header, the last one marks it as
// complete (end), and the lines between are records:
//
//   {"kvorum":"records","version":1,"database":""}
//   {"key":["user",1],"value":{"name":"Ada"},"versionstamp":"00000000000000070000"}
//   {"key":["visits"],"value":{"$u64":"7"},"expireAtMs":1798761600000}
//   {"end":{"records":2}}
//
// The format is lossless: a value is written as typed JSON (@kvorum/sdk/typed-json) if an import of that gives an equal
// value, and otherwise as its stored bytes, {"$v8":"base64"}. Likewise a non-tuple key is `keyBytes`. An equal value may
// have other bytes: V8 writes a small integer as an integer or a double, depending on its internal representation.
import { createWallMs, KvorumError, nearestName, type WallMs } from "@kvorum/base";
import { type EncodedValue, encodeKey, type Key, type Versionstamp, versionstampToHex } from "@kvorum/keyspace";
import { validateAtomicWrite } from "@kvorum/kv";
import {
  bytesFrom,
  decodeJsonKey,
  encodeJsonValue,
  excerpt,
  findJson,
  isJsonObject,
  type Json,
  type JsonObject,
  storedKeyToJson,
  storedValueFromJson,
  storedValueToJsonText,
} from "@kvorum/sdk/typed-json";

/** The earliest expiry to import (March 1973), in ms since 1970: a smaller value was written in seconds. */
const EXPIRE_AT_MS_MIN = 100_000_000_000;

import { formFromKvUtils, isKvUtilsKey } from "./kv-utils-json.ts";

const RECORDS_VERSION = 1;
const VERSIONSTAMP_TEXT = /^[0-9a-f]{20}$/;

export interface RecordsHeader {
  /** "": the default one. */
  readonly database: string;
  /** The exported key prefix; null: all keys. */
  readonly prefix: Key | null;
}

/** A record to be written, encoded. */
export interface ImportedRecord {
  readonly key: Uint8Array;
  readonly value: EncodedValue;
  readonly expireAtMs?: WallMs;
}

export type RecordsLine =
  | { readonly kind: "header"; readonly header: RecordsHeader }
  | { readonly kind: "record"; readonly record: ImportedRecord; readonly versionstamp?: string }
  | { readonly kind: "end"; readonly records: number };

export function formatHeader({ database, prefix }: RecordsHeader): string {
  const named = prefix === null ? {} : { prefix: encodeJsonValue(prefix) };
  return `${JSON.stringify({ kvorum: "records", version: RECORDS_VERSION, database, ...named })}\n`;
}

export function formatEnd(records: number): string {
  return `${JSON.stringify({ end: { records } })}\n`;
}

export function formatRecord(record: ImportedRecord & { readonly versionstamp?: Versionstamp }): string {
  const { key, value, versionstamp, expireAtMs } = record;
  const keyMember = JSON.stringify(storedKeyToJson(key)).slice(1, -1);
  const stamp = versionstamp === undefined ? "" : `,"versionstamp":"${versionstampToHex(versionstamp)}"`;
  const expiry = expireAtMs === undefined ? "" : `,"expireAtMs":${expireAtMs}`;
  return `{${keyMember},"value":${storedValueToJsonText(value)}${stamp}${expiry}}\n`;
}

/**
 * Parses a line without its newline.
 * @throws KvorumError invalid_argument — not one of the three kinds, or a record that the store would reject
 */
export function parseRecordsLine(text: string): RecordsLine {
  const document = parseObject(text);
  if (document.kvorum !== undefined) {
    return { kind: "header", header: headerFrom(document) };
  }
  if (document.end !== undefined) {
    return { kind: "end", records: endFrom(document.end) };
  }
  const record = recordFrom(document);
  validateAtomicWrite({ commitId: null, checks: [], mutations: [{ kind: "set", ...record }] });
  const { versionstamp } = document;
  // A user's own records may have anything in this field.
  const isStamped = typeof versionstamp === "string" && VERSIONSTAMP_TEXT.test(versionstamp);
  return isStamped ? { kind: "record", record, versionstamp } : { kind: "record", record };
}

function parseObject(text: string): JsonObject {
  const document = findJson(text);
  if (document === undefined) {
    throw new KvorumError("invalid_argument", `not a record in JSON: ${excerpt(text.trim())}`);
  }
  return isJsonObject(document) ? document : refuse("a record is a JSON object", text);
}

function headerFrom(document: JsonObject): RecordsHeader {
  const { kvorum, version, database = "", prefix } = document;
  if (kvorum !== "records" || version !== RECORDS_VERSION || typeof database !== "string") {
    return refuse(`a header of version ${RECORDS_VERSION} was expected`, JSON.stringify(document));
  }
  return { database, prefix: prefix === undefined ? null : decodeJsonKey(prefix) };
}

function endFrom(end: Json): number {
  const records = isJsonObject(end) ? end.records : undefined;
  return typeof records === "number" ? records : refuse('"end" has a number of records', JSON.stringify(end));
}

const RECORD_FIELDS = ["key", "value", "expireAtMs", "versionstamp", "keyBytes"];

/** Rejects unknown fields: an ignored one might have mattered. */
function assertFields(document: JsonObject): void {
  const unknown = Object.keys(document).find((name) => !RECORD_FIELDS.includes(name));
  if (unknown !== undefined) {
    const meant = nearestName(unknown, RECORD_FIELDS);
    const hint = meant === undefined ? `a record has ${RECORD_FIELDS.join(", ")}` : `did you mean ${meant}?`;
    throw new KvorumError("invalid_argument", `unknown field ${JSON.stringify(unknown)}: ${hint}`);
  }
}

function recordFrom(document: JsonObject): ImportedRecord {
  assertFields(document);
  const { key, value, expireAtMs } = document;
  if (value === undefined) {
    return refuse('a record has a "value"', JSON.stringify(document));
  }
  if (isKvUtilsKey(key)) {
    return recordFrom({ key: key.map(formFromKvUtils), value: formFromKvUtils(value) });
  }
  const expiry = expireAtMs === undefined ? {} : { expireAtMs: expiryFrom(expireAtMs) };
  return { key: keyFrom(document), value: storedValueFromJson(value), ...expiry };
}

function keyFrom({ key, keyBytes }: JsonObject): Uint8Array {
  if (keyBytes !== undefined && key === undefined) {
    return new Uint8Array(bytesFrom("keyBytes", keyBytes));
  }
  return key === undefined ? refuse('a record has a "key"', "none") : encodeKey(decodeJsonKey(key));
}

function expiryFrom(expireAtMs: Json): WallMs {
  if (typeof expireAtMs !== "number" || !Number.isSafeInteger(expireAtMs) || expireAtMs < 0) {
    return refuse('"expireAtMs" is a time in ms since 1970', JSON.stringify(expireAtMs));
  }
  if (expireAtMs < EXPIRE_AT_MS_MIN) {
    const day = (ms: number): string => new Date(ms).toISOString().slice(0, "2026-01-31".length);
    const meant = `if ${day(expireAtMs * 1_000)} is meant, write ${expireAtMs * 1_000}`;
    const found = `${expireAtMs}, which is ${day(expireAtMs)}; ${meant}`;
    throw new KvorumError("invalid_argument", `"expireAtMs" is a time in ms since 1970, found ${found}`);
  }
  return createWallMs(expireAtMs);
}

function refuse(expected: string, found: string): never {
  throw new KvorumError("invalid_argument", `${expected}, found ${excerpt(found)}`);
}

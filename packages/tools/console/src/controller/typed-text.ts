// Parses and formats the keys and values of the page's two clients.
import { bytesToHex } from "@kvorum/base";
import { encodeKey, type Key } from "@kvorum/keyspace";
import type { KvEntryMaybe } from "@kvorum/sdk";
import { decodeJsonKey, decodeJsonValue, findJson } from "@kvorum/sdk/typed-json";
import type { KeyVersion } from "../protocol/key-version.ts";
import { SHOWN_CHARACTERS_MAX } from "./limits.ts";

/** A JSON array is parsed as key parts; any other text is a key with one string part. */
export function keyFromText(text: string): Key {
  const json = text.trimStart().startsWith("[") ? findJson(text) : undefined;
  return json === undefined ? [text] : decodeJsonKey(json);
}

/** @throws KvorumError invalid_argument, TypeError — not a valid key */
export function keyIdFromText(text: string): string {
  return bytesToHex(encodeKey(keyFromText(text)));
}

/** Typed JSON, or else the text itself: a word needs no quotes. @throws KvorumError invalid_argument — JSON that would be rounded */
export function valueFromText(text: string): unknown {
  const json = findJson(text);
  return json === undefined ? text : decodeJsonValue(json);
}

export function versionOfEntry({ value, versionstamp, provenance }: KvEntryMaybe<unknown>): KeyVersion {
  return {
    value: versionstamp === null ? null : textOfValue(value),
    versionstamp,
    position: versionstamp ?? provenance.versionstamp,
  };
}

/** A string as is, other values as JSON, or in JavaScript notation if JSON cannot represent them. */
export function textOfValue(value: unknown): string {
  const text = typeof value === "string" ? value : (JSON.stringify(value, withoutLoss) ?? String(value));
  const characters = [...text.slice(0, 2 * SHOWN_CHARACTERS_MAX)];
  return characters.length <= SHOWN_CHARACTERS_MAX ? text : `${characters.slice(0, SHOWN_CHARACTERS_MAX).join("")}…`;
}

function withoutLoss(_name: string, value: unknown): unknown {
  if (typeof value === "bigint") {
    return `${value}n`;
  }
  if (value instanceof Uint8Array) {
    return `${value.length} bytes`;
  }
  return value instanceof Map || value instanceof Set ? [...value] : value;
}

// Decodes a key from typed JSON (json-form.ts).
import { KvorumError } from "@kvorum/base";
import type { Key, KeyPart } from "@kvorum/keyspace";
import { decodeJsonValue } from "./decode-json-value.ts";
import { encodeJsonValue } from "./encode-json-value.ts";
import { excerpt } from "./excerpt.ts";
import type { Json } from "./json-form.ts";

/** @throws KvorumError invalid_argument — not an array of strings, numbers, bigints, booleans and bytes */
export function decodeJsonKey(document: Json): Key {
  if (!Array.isArray(document)) {
    const found = excerpt(JSON.stringify(document));
    throw new KvorumError("invalid_argument", `a key is an array such as '["user",1]', found ${found}`);
  }
  return document.map((part, position) => keyPartFrom(decodeJsonValue(part), position));
}

function keyPartFrom(part: unknown, position: number): KeyPart {
  switch (typeof part) {
    case "string":
      return part.isWellFormed() ? part : refuse(position, "a well-formed Unicode string", part);
    case "number":
    case "bigint":
    case "boolean":
      return part;
    default:
      return part instanceof Uint8Array
        ? part
        : refuse(position, 'a string, number, bigint, boolean or {"$bytes":…}', part);
  }
}

function refuse(position: number, expected: string, part: unknown): never {
  const found = excerpt(JSON.stringify(encodeJsonValue(part)));
  throw new KvorumError("invalid_argument", `part ${position} of a key is ${expected}, found ${found}`);
}

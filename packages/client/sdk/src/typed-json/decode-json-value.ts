// Decodes a value from typed JSON (json-form.ts).

import { KvorumError } from "@kvorum/base";
import { convertNested, KvU64 } from "@kvorum/keyspace";
import { v8Serializer } from "../values/v8-serializer.ts";
import { excerpt } from "./excerpt.ts";
import { type Form, findForm, isJsonObject, type Json, type JsonObject } from "./json-form.ts";

/**
 * Decodes `document`, a result of parseJson. The value shares the parts that have no typed form with it.
 * @throws KvorumError invalid_argument — a typed form with invalid content, a number that is too large, or nesting that
 * is too deep
 */
export function decodeJsonValue(document: Json): unknown {
  return convertNested(() => decode(document));
}

function decode(document: Json): unknown {
  if (Array.isArray(document)) {
    return decodeElements(document);
  }
  if (!isJsonObject(document)) {
    return typeof document === "number" && !Number.isFinite(document) ? refuseInfinite() : document;
  }
  const names = Object.keys(document);
  const form = findForm(document, names);
  return form === undefined ? decodeMembers(document, names) : decodeForm(form);
}

function decodeElements(array: readonly Json[]): readonly unknown[] {
  let copy: unknown[] | undefined;
  for (let i = 0; i < array.length; i++) {
    const element = array[i] as Json;
    const decoded = decode(element);
    if (decoded !== element) {
      copy ??= [...array];
      copy[i] = decoded;
    }
  }
  return copy ?? array;
}

function decodeMembers(object: JsonObject, names: readonly string[]): object {
  let copy: Record<string, unknown> | undefined;
  for (const name of names) {
    const member = object[name] as Json;
    const decoded = decode(member);
    if (decoded !== member) {
      // A spread defines __proto__ as an own member, which the assignment then overwrites like any other.
      copy ??= { ...object };
      copy[name] = decoded;
    }
  }
  return copy ?? object;
}

/** JSON has no infinity: the literal overflowed a double. */
function refuseInfinite(): never {
  const remedyFor = '{"$number":"Infinity"} is what it would have become';
  throw new KvorumError("invalid_argument", `a number is larger than any that can be stored: ${remedyFor}`);
}

function decodeForm({ name, content }: Form): unknown {
  switch (name) {
    case "$bigint":
      return bigintFrom(name, content);
    case "$u64":
      return u64From(content);
    case "$bytes":
      return new Uint8Array(bytesFrom(name, content));
    case "$date":
      return dateFrom(content);
    case "$map":
      return new Map(arrayFrom(name, content).map((pair) => pairFrom(pair)));
    case "$set":
      return new Set(arrayFrom(name, content).map(decode));
    case "$number":
      return numberFrom(content);
    case "$undefined":
      return undefined;
    case "$v8":
      return v8From(content);
    case "$object":
      return isJsonObject(content) ? decodeMembers(content, Object.keys(content)) : refuse(name, "an object", content);
  }
}

function bigintFrom(name: string, content: Json): bigint {
  return typeof content === "string" && /^-?\d+$/.test(content)
    ? BigInt(content)
    : refuse(name, "decimal digits in a string", content);
}

function u64From(content: Json): KvU64 {
  try {
    return new KvU64(bigintFrom("$u64", content));
  } catch (error) {
    throw new KvorumError("invalid_argument", `$u64 takes an integer in 0..2^64-1, found ${JSON.stringify(content)}`, {
      cause: error,
    });
  }
}

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/;

/**
 * @param name of the enclosing form
 * @throws KvorumError invalid_argument — invalid base64
 */
export function bytesFrom(name: string, content: Json): Buffer {
  return typeof content === "string" && BASE64.test(content)
    ? Buffer.from(content, "base64")
    : refuse(name, "base64 in a string", content);
}

/**
 * A date alone means midnight UTC, as in JavaScript. Any other time without a zone is ambiguous. Databases and Python
 * write a space for the T.
 */
const INSTANT =
  /^(?!-000000)((?:[+-]\d{2})?\d{4})-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])(?:[T ]\d{2}:\d{2}(?::\d{2}(?:\.\d+)?)?(?:Z|[+-]\d{2}:?\d{2}))?$/;

/** @throws KvorumError invalid_argument — not an ISO 8601 instant, or a nonexistent date */
export function dateFrom(content: Json): Date {
  const [text = "", year, month, day] = INSTANT.exec(typeof content === "string" ? content : "") ?? [];
  const date = new Date(text.replace(" ", "T"));
  const isInCalendar = !Number.isNaN(date.getTime()) && Number(day) <= daysIn(Number(year), Number(month));
  return isInCalendar ? date : refuse("$date", 'an ISO 8601 instant, such as "2026-01-31T12:00:00Z"', content);
}

/** The calendar repeats after 400 years, and Date.UTC would take the year 4 for 1904. */
function daysIn(year: number, month: number): number {
  return new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();
}

function numberFrom(content: Json): number {
  const special = ["NaN", "Infinity", "-Infinity", "-0"].find((text) => text === content);
  return special === undefined ? refuse("$number", '"NaN", "Infinity", "-Infinity" or "-0"', content) : Number(special);
}

function arrayFrom(name: string, content: Json): readonly Json[] {
  return Array.isArray(content) ? content : refuse(name, "an array", content);
}

function pairFrom(pair: Json): readonly [unknown, unknown] {
  const [key, member, ...rest] = arrayFrom("$map", pair);
  return key === undefined || member === undefined || rest.length > 0
    ? refuse("$map", "pairs of key and value", pair)
    : [decode(key), decode(member)];
}

function v8From(content: Json): unknown {
  try {
    return v8Serializer.deserialize(bytesFrom("$v8", content));
  } catch (error) {
    throw new KvorumError("invalid_argument", "$v8 takes the V8 serialization of a value in base64", { cause: error });
  }
}

function refuse(name: string, expected: string, found: Json): never {
  throw new KvorumError("invalid_argument", `${name} takes ${expected}, found ${excerpt(JSON.stringify(found))}`);
}

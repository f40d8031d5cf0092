// Keys and values as they are typed in a shell: JSON, bigint literals (1n), and the typed forms of json-form.ts.
import { KvorumError } from "@kvorum/base";
import type { Key } from "@kvorum/keyspace";
import { decodeJsonKey } from "./decode-json-key.ts";
import { decodeJsonValue } from "./decode-json-value.ts";
import { excerpt } from "./excerpt.ts";
import type { Json } from "./json-form.ts";
import { parseJson } from "./parse-json.ts";

/** A string, which is left alone, or a bigint literal outside of one. */
const STRING_OR_BIGINT = /"(?:[^"\\]|\\.)*"|-?\d+n\b/g;

/** Node substitutes this for invalid UTF-8 in an argument. */
const UNREADABLE_LETTER = "\uFFFD";

/**
 * The key in `text`, such as `["user",1n]`.
 * @throws KvorumError invalid_argument — not a JSON array of strings, numbers, bigints, booleans and bytes
 */
export function parseKeyText(text: string): Key {
  return decodeJsonKey(parseText(text, "key", '["user",1]'));
}

/**
 * The value in `text`, such as `{"name":"Ada"}`, `7n` or `{"$bytes":"AQID"}`.
 * @throws KvorumError invalid_argument — not JSON in the sense above
 */
export function parseValueText(text: string): unknown {
  return decodeJsonValue(
    parseText(text, "value", '\'{"name":"Ada"}\', or \'"Ada"\' with both kinds of quotes for a string'),
  );
}

function parseText(text: string, what: string, example: string): Json {
  if (text.includes(UNREADABLE_LETTER)) {
    const remedyFor = "set the terminal to UTF-8, or write \\ufffd if you mean that character";
    throw new KvorumError(
      "invalid_argument",
      `a ${what} has a character that is not UTF-8: ${excerpt(text)}; ${remedyFor}`,
    );
  }
  const withForms = text.replace(STRING_OR_BIGINT, (match) =>
    match.startsWith('"') ? match : `{"$bigint":"${match.slice(0, -1)}"}`,
  );
  try {
    return parseJson(withForms);
  } catch (error) {
    if (error instanceof KvorumError) {
      throw error;
    }
    throw new KvorumError("invalid_argument", `a ${what} is written in JSON, like ${example}; found ${excerpt(text)}`, {
      cause: error,
    });
  }
}

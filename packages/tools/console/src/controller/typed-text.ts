// Parses and formats the keys and values of the page's two clients.
import type { KvKey } from "@kvorum/sdk";
import { SHOWN_CHARACTERS_MAX } from "./limits.ts";

/** A JSON array is parsed as key parts; any other text is a key with one string part. */
export function keyFromText(text: string): KvKey {
  const typed = valueFromText(text);
  return Array.isArray(typed) ? typed : [text];
}

/** Parses JSON, falling back to the raw text. */
export function valueFromText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text; // a word needs no quotes
  }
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

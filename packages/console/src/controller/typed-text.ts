// Parses and formats the keys and values of the page's two clients.
import type { KvKey } from "@kvorum/sdk";
import { SHOWN_CHARACTERS_MAX } from "./limits.ts";

/** A JSON array is a key with its parts; anything else is a key of one part, as it stands. */
export function keyFromText(text: string): KvKey {
  const typed = valueFromText(text);
  return Array.isArray(typed) ? typed : [text];
}

/** JSON where it is some, and otherwise the text itself. */
export function valueFromText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text; // a word needs no quotes
  }
}

/** A text as it is, everything else as JSON; what JSON has no word for looks as JavaScript writes it. */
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

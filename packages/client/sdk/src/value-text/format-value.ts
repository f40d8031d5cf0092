// Formats keys and values as console.log does, in a way that parse-text.ts reads back. Long or deep values are abbreviated.
import { type InspectOptions, inspect } from "node:util";
import { isQuotedValue } from "./parse-text.ts";

/** Ample for reading, and far below the stack limit. */
const SHOWN_DEPTH_MAX = 100;
const ONE_LINE = { compact: true, breakLength: Number.POSITIVE_INFINITY };

/** On lines of ordinary length. */
export function formatValue(value: unknown): string {
  return format(value, {});
}

export function formatValueInLine(value: unknown): string {
  return format(value, ONE_LINE);
}

/** On one line, and never abbreviated. */
export function formatKey(key: readonly unknown[]): string {
  return format(key, { ...ONE_LINE, maxArrayLength: null });
}

function format(value: unknown, options: InspectOptions): string {
  const text = typeof value === "string" ? formatString(value) : inspect(value, { depth: SHOWN_DEPTH_MAX, ...options });
  // The parser takes a literal U+FFFD for damaged input.
  return text.replaceAll("\uFFFD", "\\ufffd");
}

/** `kvorum shell` reads `'1'` as the number 1 in quotes, so such a string gets double quotes. */
function formatString(value: string): string {
  const text = inspect(value, { ...ONE_LINE, maxStringLength: null });
  return text.startsWith("'") && isQuotedValue(text.replaceAll("\uFFFD", "\\ufffd")) ? JSON.stringify(value) : text;
}

// Formats a value for display, up to a depth limit. --json has the full value.
import { inspect } from "node:util";
import { SHOWN_DEPTH_MAX } from "../limits.ts";

/** On lines of ordinary length. */
export function formatValue(value: unknown): string {
  return inspect(value, { depth: SHOWN_DEPTH_MAX });
}

/** On one line, unless it is nested. */
export function formatValueInLine(value: unknown): string {
  return inspect(value, { depth: SHOWN_DEPTH_MAX, breakLength: Number.POSITIVE_INFINITY });
}

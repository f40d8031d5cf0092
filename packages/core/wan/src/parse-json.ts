// Parses a JSON file of a known schema in bounded time and memory, whatever it holds.
import { KvorumError } from "@kvorum/base";
import type { z } from "zod";
import { JSON_VALUES_MAX } from "./limits.ts";
import { schemaProblems } from "./schema-problems.ts";

/** A shorter list may be a tuple, which must stay whole. */
const SHORT_LIST_LENGTH = 10;
const ELEMENTS_FIRST = 1_000;

/** @param refuse called with the first problem, which may quote the text */
export function parseJson<T>(
  text: string,
  schema: z.ZodType<T>,
  refuse: (reason: string) => never,
  valuesMax: number = JSON_VALUES_MAX,
): T {
  let values = 0;
  for (const _ of text.matchAll(/[,[{]/g)) {
    if (++values > valuesMax) {
      refuse(`it has more than ${valuesMax} values`);
    }
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    refuse(`it is not JSON: ${KvorumError.from(error).message}`);
  }
  // zod collects every problem, and millions of them do not fit in memory. So validate prefixes of the lists, doubling their length.
  for (let elements = ELEMENTS_FIRST; ; elements *= 2) {
    const budget = { elements };
    const parsed = schema.safeParse(elements < values ? truncateLists(value, budget, 0) : value);
    if (!parsed.success) {
      refuse(schemaProblems(parsed.error.issues, value)[0]?.message ?? "");
    } else if (budget.elements > 0) {
      return parsed.data;
    }
  }
}

/** Deeper than any schema here; the rest is kept as it is. */
const DEPTH_MAX = 20;

function truncateLists(value: unknown, budget: { elements: number }, depth: number): unknown {
  if (typeof value !== "object" || value === null || depth > DEPTH_MAX) {
    return value;
  }
  if (!Array.isArray(value)) {
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [name, truncateLists(inner, budget, depth + 1)]),
    );
  }
  const kept = value.slice(0, Math.max(SHORT_LIST_LENGTH, budget.elements));
  budget.elements -= kept.length;
  return kept.map((element) => truncateLists(element, budget, depth + 1));
}

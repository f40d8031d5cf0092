// What a script threw, and where, in one line.
import { inspect, stripVTControlCharacters } from "node:util";
import { escapeControls, KvorumError } from "@kvorum/base";
import { callSiteOfStack } from "@kvorum/sdk";
import { EXCEPTION_TEXT_CHARS_MAX, PLACE_FRAMES_MAX } from "./limits.ts";

export interface DescribedException {
  /** The error's name, and the code of a KvorumError. */
  readonly kind: string;
  /** One line. */
  readonly text: string;
  /** The innermost `file:line` in the user's files, or else in a library. */
  readonly place: string | null;
  readonly isAssertion: boolean;
}

export function describeException(thrown: unknown): DescribedException {
  if (!(thrown instanceof Error)) {
    return { kind: typeof thrown, text: oneLine(`threw ${inspect(thrown)}`), place: null, isAssertion: false };
  }
  const kind = thrown instanceof KvorumError ? `${thrown.name} ${thrown.code}` : thrown.name;
  return {
    kind,
    text: oneLine(`${kind}: ${thrown.message}`),
    place: placeOf(thrown),
    // node:assert, Chai and @std/assert name their errors alike. Those of the package `expect` have a matcher's result.
    isAssertion: thrown.name === "AssertionError" || "matcherResult" in thrown,
  };
}

/** The `file:line` of the user's code that is calling. Formatting is left to the returned function, since it is slow. */
export function capturePlace(): () => string | null {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = PLACE_FRAMES_MAX;
  const error = new Error("place");
  Error.stackTraceLimit = stackTraceLimit;
  return () => placeOf(error);
}

function placeOf({ stack }: Error): string | null {
  return callSiteOfStack(stripVTControlCharacters(String(stack))).frames[0] ?? null;
}

function oneLine(text: string): string {
  const line = escapeControls(stripVTControlCharacters(text).replace(/\s+/g, " ").trim());
  return line.length > EXCEPTION_TEXT_CHARS_MAX ? `${line.slice(0, EXCEPTION_TEXT_CHARS_MAX)}…` : line;
}

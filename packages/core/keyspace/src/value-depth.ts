// The nesting limit of values. Writes are checked in their serialized form.
import { KvorumError } from "@kvorum/base";
import { VALUE_DEPTH_MAX } from "./limits.ts";
import { openV8, skipLeaf, walkV8 } from "./walk-v8.ts";

/** The fewest bytes that open and close a nesting level: a Set in a Set. */
const LEVEL_BYTES_MIN = 3;

/** Whether `data` is nested deeper than VALUE_DEPTH_MAX. False for malformed V8 data, which fails when decoded. */
export function isTooDeep(data: Uint8Array): boolean {
  if (data.length <= LEVEL_BYTES_MIN * VALUE_DEPTH_MAX) {
    return false;
  }
  try {
    const reader = openV8(data);
    return walkV8(reader, { leaf: (tag) => skipLeaf(tag, reader) }) > VALUE_DEPTH_MAX;
  } catch (error) {
    if (KvorumError.from(error).code === "invalid_argument") {
      return false;
    }
    throw error;
  }
}

/** The error for a value nested deeper than VALUE_DEPTH_MAX. */
export function tooDeep(cause?: unknown): KvorumError {
  return new KvorumError("invalid_argument", `Value nested too deep (max ${VALUE_DEPTH_MAX} levels)`, { cause });
}

/**
 * Runs `convert`, which recurses over a value of unbounded depth, and returns its result.
 * @throws KvorumError invalid_argument — the stack overflowed
 */
export function convertNested<T>(convert: () => T): T {
  try {
    return convert();
  } catch (error) {
    throw error instanceof RangeError && error.message === "Maximum call stack size exceeded" ? tooDeep(error) : error;
  }
}

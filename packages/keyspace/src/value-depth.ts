// How deep a value may be nested. What is written is checked by its bytes.
import { KvorumError } from "@kvorum/base";
import { VALUE_DEPTH_MAX } from "./limits.ts";
import { openV8, skipLeaf, walkV8 } from "./walk-v8.ts";

/** The shortest that opens and closes a level: a Set in a Set. */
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
 * The result of `convert`, which calls itself for every level of a value that may have any number of them.
 * @throws KvorumError invalid_argument — so many that the stack did not suffice
 */
export function convertNested<T>(convert: () => T): T {
  try {
    return convert();
  } catch (error) {
    throw error instanceof RangeError && error.message === "Maximum call stack size exceeded" ? tooDeep(error) : error;
  }
}

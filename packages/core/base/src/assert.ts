// Assertions stay on in production: a broken invariant must stop the process before it reaches the disk or a client.
import { KvorumError } from "./errors.ts";

/**
 * Throws if an invariant is violated.
 * @param message what was expected; include the actual values
 * @throws KvorumError invariant_broken — always a bug in kvorum, never a user error
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) {
    broken(message);
  }
}

/**
 * Fails an assertion. For hot paths: behind an `if`, the message is built only on failure.
 * @throws KvorumError invariant_broken
 */
export function broken(message: string): never {
  throw new KvorumError("invariant_broken", message);
}

/**
 * Narrows away `undefined` where the caller knows that the value is present.
 * @throws KvorumError invariant_broken — the value is missing
 */
export function mustExist<T>(value: T | undefined, what: string): T {
  return value === undefined ? broken(`${what} must exist`) : value;
}

/** Compile-time exhaustiveness check for a union; reached only by a value that violates its type. */
export function assertNever(value: never): never {
  throw new KvorumError("invariant_broken", `unexpected variant ${JSON.stringify(value)}`);
}

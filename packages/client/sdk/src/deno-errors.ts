// Deno's error classes where Deno's API has them: wrong arguments are TypeErrors, use after close() is BadResource.
import { assert, KvorumError, shareInstanceof } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";

const BadResourceBase: new (message: string) => Error = Reflect.get(globalThis, "Deno")?.errors?.BadResource ?? Error;

/** Thrown when a Kv is used after close(). Under Deno it is a Deno.errors.BadResource. */
export class BadResource extends BadResourceBase {
  override readonly name = "BadResource";

  constructor() {
    super("Bad resource ID");
  }
}

/** A value that cannot be stored: a function, a symbol, a promise and the like. A TypeError as in Deno, with V8's message. */
export class DataCloneError extends TypeError {
  override readonly name = "DataCloneError";
}

shareInstanceof(BadResource, "BadResource");
shareInstanceof(DataCloneError, "DataCloneError");

/** Runs `compute`, and rethrows an invalid-argument error as a TypeError with the same message, as in Deno. */
export function checkingArguments<T>(compute: () => T): T {
  try {
    return compute();
  } catch (error) {
    throw denoErrorFrom(error);
  }
}

/** What the Kv API throws for `error`: a TypeError for `invalid_argument`, BadResource for `closed`, else itself. */
function denoErrorFrom(error: unknown): unknown {
  if (!(error instanceof KvorumError)) {
    return error;
  }
  switch (error.code) {
    case "invalid_argument":
      return new TypeError(error.message, { cause: error });
    case "closed":
      return new BadResource();
    default:
      return error;
  }
}

/** Converts a failed outcome to the error that Deno would throw. */
export function errorFromOutcome(outcome: Outcome): unknown {
  assert(outcome.kind === "failed", `an operation is answered in kind or fails, found ${outcome.kind}`);
  return denoErrorFrom(new KvorumError(outcome.code, outcome.message));
}

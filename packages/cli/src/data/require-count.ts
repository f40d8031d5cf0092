// Ctrl-C is the normal end of `watch` and `listen`, unless they were asked for a number of results.
import { counted, KvorumError } from "@kvorum/base";

/** @throws KvorumError expectation_failed — the command was interrupted before it had its --count */
export function requireCount({ count }: { readonly count?: number }, signal: AbortSignal): void {
  if (count !== undefined && signal.aborted) {
    throw new KvorumError("expectation_failed", `interrupted before ${counted(count, "result")} had arrived`, {
      remedy: "",
    });
  }
}

// An allowed difference: the case, the backends, the observed result and the reason.
import type { Backend } from "./backends.ts";

export interface Difference {
  readonly case: string;
  readonly backends: readonly Backend[];
  /** Value by value as show() prints them, or the one line "failed: …". */
  readonly seen: readonly string[];
}

export interface DifferenceGroup {
  readonly reason: string;
  readonly differences: readonly Difference[];
}

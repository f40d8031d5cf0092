// A checker's result: how much it checked, how much was inconclusive, and a message per violation.
import type { CompletedOperation } from "./completed-operation.ts";
import type { HistoryEvent } from "./history.ts";
import { VIOLATIONS_REPORTED_MAX } from "./limits.ts";

export type CheckerName =
  | "strict-serializability"
  | "durability"
  | "exactly-once"
  | "session"
  | "consistent-prefix"
  | "bounded-staleness"
  | "reported-age"
  | "linearizability";

export interface Violation {
  readonly checker: CheckerName;
  /** One sentence, with the numbers. */
  readonly message: string;
  /** The operations involved; the first is the one with the wrong result. */
  readonly operations: readonly CompletedOperation[];
  /** Their events, in the order of time. */
  readonly events: readonly HistoryEvent[];
}

export interface Verdict {
  readonly checker: CheckerName;
  /** What was checked: operations, commits or reads, as the checker's own docstring says. With 0 it has proved nothing. */
  readonly checked: number;
  /** Cases that the history cannot decide; never part of `checked`. */
  readonly inconclusive: number;
  readonly violationsFound: number;
  /** The first VIOLATIONS_REPORTED_MAX of them. */
  readonly violations: readonly Violation[];
}

/** Collects one checker's verdict; owned by the checker while it runs. */
export class VerdictBuilder {
  readonly #checker: CheckerName;
  readonly #violations: Violation[] = [];
  #checked = 0;
  #inconclusive = 0;
  #violationsFound = 0;

  constructor(checker: CheckerName) {
    this.#checker = checker;
  }

  countChecked(count = 1): void {
    this.#checked += count;
  }

  countInconclusive(count = 1): void {
    this.#inconclusive += count;
  }

  violate(message: string, ...involved: readonly (CompletedOperation | null | undefined)[]): void {
    this.#violationsFound++;
    if (this.#violations.length >= VIOLATIONS_REPORTED_MAX) {
      return;
    }
    const operations = [...new Set(involved.filter((operation) => operation !== null && operation !== undefined))];
    this.#violations.push({ checker: this.#checker, message, operations, events: eventsOf(operations) });
  }

  verdict(): Verdict {
    return {
      checker: this.#checker,
      checked: this.#checked,
      inconclusive: this.#inconclusive,
      violationsFound: this.#violationsFound,
      violations: this.#violations,
    };
  }
}

function eventsOf(operations: readonly CompletedOperation[]): readonly HistoryEvent[] {
  return operations
    .flatMap(({ invocation, completion }) => (completion === null ? [invocation] : [invocation, completion]))
    .toSorted((a, b) => a.timeNs - b.timeNs);
}

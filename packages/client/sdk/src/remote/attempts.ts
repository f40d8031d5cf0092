// The failed attempts of one operation, for its backoff and its error message.
import type { DatacenterId, ErrorCode, KvorumError } from "@kvorum/base";

/** A dozen datacenters with one reason each; what exceeds it adds nothing to the diagnosis. */
const LINES_MAX = 12;

/** Created at an operation's first failure. Identical failures are counted, so a retry loop cannot grow it. */
export class Attempts {
  /** The last message and the count, by datacenter and code. */
  readonly #failures = new Map<string, { readonly text: string; readonly count: number }>();
  #count = 0;
  #wasFenced = false;
  #lastCode: ErrorCode | null = null;

  /** Failed attempts so far. */
  get count(): number {
    return this.#count;
  }

  /** How the last one failed. */
  get lastCode(): ErrorCode | null {
    return this.#lastCode;
  }

  /** Whether any was rejected by a leader without the region lease. Other datacenters then fail it in other ways. */
  get wasFenced(): boolean {
    return this.#wasFenced;
  }

  add(datacenter: DatacenterId, error: KvorumError): void {
    this.#count++;
    this.#lastCode = error.code;
    this.#wasFenced ||= error.code === "region_fenced";
    const kind = `${datacenter} ${error.code}`;
    const known = this.#failures.get(kind);
    if (known !== undefined || this.#failures.size < LINES_MAX) {
      // A node names the timeout of its attempt, which is only a part of the one that the caller set.
      const text = `${datacenter} (${error.code}: ${error.message.replace(/within \d+ ms/, "in time")})`;
      this.#failures.set(kind, { text, count: (known?.count ?? 0) + 1 });
    }
  }

  /** "A (no_leader: …) 3 times, B (unreachable: …)". */
  toString(): string {
    return [...this.#failures.values()]
      .map(({ text, count }) => (count === 1 ? text : `${text} ${count} times`))
      .join(", ");
  }
}

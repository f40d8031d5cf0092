// Proves that a scan of an unchanging state is complete. Checksums cannot: a damaged page header hides rows without altering any.
import { compareBytes } from "@kvorum/base";
import type { StateRow } from "@kvorum/replica";
import type { RowPosition } from "../snapshot-rows.ts";
import type { StateEnvironment } from "./state-environment.ts";

export class RowCount {
  readonly #environment: StateEnvironment;
  readonly #expected: number;
  #found = 0;
  #last: RowPosition | null = null;

  /** Expects the rows that the state has now. */
  constructor(environment: StateEnvironment) {
    this.#environment = environment;
    this.#expected = environment.countAllRows();
  }

  /**
   * Counts the rows that were read after a position, if they continue the scan. None: its end.
   * @returns the rows
   * @throws KvorumError data_corrupt
   */
  add(after: RowPosition | null, rows: readonly StateRow[]): readonly StateRow[] {
    const last = this.#last;
    const isNext =
      after === null || last === null
        ? after === last
        : after.table === last.table && compareBytes(after.key, last.key) === 0;
    if (isNext && rows.length === 0 && this.#found !== this.#expected) {
      throw this.#environment.corruption(`a scan found ${this.#found} of its ${this.#expected} rows`);
    }
    if (isNext) {
      this.#found += rows.length;
      this.#last = rows.at(-1) ?? last;
    }
    return rows;
  }
}

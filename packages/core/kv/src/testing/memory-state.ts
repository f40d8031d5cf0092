// An in-memory state store for this package's tests: ordered tables, transactions that can fail, and detection of
// writes to returned bytes. This package cannot import the store of packages/server/storage.
import { assert, bytesToHex, equalBytes, hexToBytes, joinParts } from "@kvorum/base";
import type { StateReader, StateTable, StateWriter } from "../state/state-access.ts";

type Table = Map<string, Uint8Array>;
type Tables = Readonly<Record<StateTable, Table>>;

const TABLES: readonly StateTable[] = ["records", "databases", "queue", "timers", "dedup", "meta"];

export class MemoryState {
  #tables: Tables = tablesOf(() => new Map());

  read<T>(work: (reader: StateReader) => T): T {
    return lend(this.#tables, work);
  }

  /** Commits the changes only if `work` returns without throwing. */
  transact<T>(work: (writer: StateWriter) => T): T {
    const changed = tablesOf((table) => new Map(this.#tables[table]));
    const result = lend(changed, work);
    this.#tables = changed;
    return result;
  }

  /** Every row of every table in order, as text: equal exactly when the stores hold the same bytes. */
  dump(): readonly string[] {
    return TABLES.flatMap((table) =>
      sortedKeys(this.#tables[table]).map(
        (key) => `${table} ${key} ${bytesToHex(this.#tables[table].get(key) ?? new Uint8Array(0))}`,
      ),
    );
  }
}

/** Runs `work` on copies and verifies that it did not modify them, since real stores return their own buffers. */
function lend<T>(tables: Tables, work: (writer: StateWriter) => T): T {
  const lent: (readonly [bytes: Uint8Array, copy: Uint8Array])[] = [];
  const lendCopy = (bytes: Uint8Array): Uint8Array => {
    const copy = new Uint8Array(bytes);
    lent.push([bytes, copy]);
    return copy;
  };
  try {
    return work({
      get: (table, key) => {
        const value = tables[table].get(bytesToHex(key));
        return value === undefined ? undefined : lendCopy(value);
      },
      range: (table, { start, end, limit, reverse }) => {
        const from = bytesToHex(start);
        const until = bytesToHex(end);
        const keys = sortedKeys(tables[table]).filter((key) => from <= key && key < until);
        const chosen = (reverse ? keys.reverse() : keys).slice(0, limit);
        return chosen.map((key) => [lendCopy(hexToBytes(key)), lendCopy(tables[table].get(key) ?? new Uint8Array(0))]);
      },
      put: (table, key, value) => void tables[table].set(bytesToHex(key), joinParts(value)),
      remove: (table, key) => void tables[table].delete(bytesToHex(key)),
    });
  } finally {
    assert(
      lent.every(([bytes, copy]) => equalBytes(bytes, copy)),
      "values that were read are not modified",
    );
  }
}

function tablesOf(create: (table: StateTable) => Table): Tables {
  return {
    records: create("records"),
    databases: create("databases"),
    queue: create("queue"),
    timers: create("timers"),
    dedup: create("dedup"),
    meta: create("meta"),
  };
}

/** Fixed-width hex sorts in byte order. */
function sortedKeys(table: Table): string[] {
  return [...table.keys()].sort();
}

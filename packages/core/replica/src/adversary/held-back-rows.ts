// The state as of some entries ago: the previous versions of the rows that they changed, overlaid on a current
// snapshot.
import { compareBytes } from "@kvorum/base";
import type { StateReader } from "@kvorum/kv";
import { type HeldTable, isHeldTable, rowText, type UndoRow } from "./undo-rows.ts";

type Bounds = Parameters<StateReader["range"]>[1];

export class HeldBackRows {
  /** By key, the former rows of the entries that changed it, in log order. Invariant: none is empty. */
  readonly #tables: Readonly<Record<HeldTable, Map<string, UndoRow[]>>> = {
    records: new Map(),
    databases: new Map(),
  };

  /** Adds the former rows of the next entry. */
  add(rows: readonly UndoRow[]): void {
    for (const row of rows) {
      const versions = this.#tables[row.table];
      const name = rowText(row.key);
      versions.getOrInsertComputed(name, () => []).push(row);
    }
  }

  /** Removes the former rows of the oldest entry, which makes it visible. */
  removeOldest(rows: readonly UndoRow[]): void {
    for (const { table, key } of rows) {
      const versions = this.#tables[table];
      const name = rowText(key);
      const kept = versions.get(name);
      kept?.shift();
      if (kept?.length === 0) {
        versions.delete(name);
      }
    }
  }

  /** Reads `records` and `databases` as of before the oldest entry; the other tables of `reader` are current. */
  over(reader: StateReader): StateReader {
    return {
      get: (table, key) => {
        const former = isHeldTable(table) ? this.#tables[table].get(rowText(key))?.[0] : undefined;
        return former === undefined ? reader.get(table, key) : (former.value ?? undefined);
      },
      range: (table, bounds) => (isHeldTable(table) ? this.#range(reader, table, bounds) : reader.range(table, bounds)),
    };
  }

  /** Raises the limit of the snapshot read by the number of rows that the overlay may replace. */
  #range(reader: StateReader, table: HeldTable, bounds: Bounds): ReturnType<StateReader["range"]> {
    const held = this.#rowsWithin(table, bounds);
    const rows = reader.range(table, { ...bounds, limit: bounds.limit + held.size });
    if (held.size === 0) {
      return rows;
    }
    const unchanged = rows.filter(([key]) => !held.has(rowText(key)));
    const former = [...held.values()].flatMap(({ key, value }) => (value === null ? [] : [[key, value] as const]));
    const merged = [...unchanged, ...former].sort(([a], [b]) =>
      bounds.reverse ? compareBytes(b, a) : compareBytes(a, b),
    );
    return merged.slice(0, bounds.limit);
  }

  #rowsWithin(table: HeldTable, { start, end }: Bounds): ReadonlyMap<string, UndoRow> {
    const from = rowText(start);
    const until = rowText(end);
    const within = new Map<string, UndoRow>();
    for (const [name, [oldest]] of this.#tables[table]) {
      if (oldest !== undefined && from <= name && name < until) {
        within.set(name, oldest);
      }
    }
    return within;
  }
}

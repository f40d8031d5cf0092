// The rows of a state in the order in which snapshots carry them: table by table, by key within a table.
import { successorOf } from "@kvorum/base";
import type { StateReader, StateTable } from "@kvorum/kv";
import type { StateRow } from "@kvorum/replica";
import { KEY_SIZE_BYTES_MAX } from "./limits.ts";

/** A snapshot reads at most this many times as many rows as in its previous read, since the next rows may be much larger. */
const SNAPSHOT_FETCH_GROWTH = 4;

/** The applied position, in `meta`, comes last. */
export const TABLES: readonly StateTable[] = ["records", "databases", "queue", "timers", "dedup", "meta"];
/** Past every key. */
const KEY_END = new Uint8Array(KEY_SIZE_BYTES_MAX + 1).fill(0xff);

export type RowPosition = Pick<StateRow, "table" | "key">;

/** Implements StateSnapshot.rows over any reader. The rows have the bytes that it returned. */
export function snapshotRows(
  reader: Pick<StateReader, "range">,
  after: RowPosition | null,
  bytesMax: number,
): readonly StateRow[] {
  const rows: StateRow[] = [];
  let bytes = 0;
  for (const table of after === null ? TABLES : TABLES.slice(TABLES.indexOf(after.table))) {
    let start = after?.table === table ? successorOf(after.key) : new Uint8Array();
    for (let limit = 1; ;) {
      const pairs = reader.range(table, { start, end: KEY_END, limit, reverse: false });
      for (const [key, value] of pairs) {
        bytes += key.length + value.length;
        if (rows.length > 0 && bytes > bytesMax) {
          return rows;
        }
        rows.push({ table, key, value });
      }
      const last = pairs[limit - 1];
      if (last === undefined) {
        break;
      }
      start = successorOf(last[0]);
      // As many rows of the mean size as still fit, so that little is read and discarded.
      const fitting = Math.ceil(((bytesMax - bytes) * rows.length) / bytes);
      limit = Math.max(1, Math.min(fitting, limit * SNAPSHOT_FETCH_GROWTH));
    }
  }
  return rows;
}

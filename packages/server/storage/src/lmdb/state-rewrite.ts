// Copies a state that is in use into a new environment, row by row. The copy has no free pages and is in the current format, so
// this both returns space to the file system and migrates a state without checksums.
//
// Changes to rows that were already copied are applied to both environments.
import { type ByteParts, compareBytes } from "@kvorum/base";
import type { StateTable } from "@kvorum/kv";
import { outOfSpace, type StateRow } from "@kvorum/replica";
import { type RowPosition, TABLES } from "../snapshot-rows.ts";
import { forAllRows, type ReadRows } from "./scrub.ts";
import type { StateEnvironment } from "./state-environment.ts";

export interface TableChange {
  readonly table: StateTable;
  readonly key: Uint8Array;
  /** Null: the row is removed. */
  readonly value: ByteParts | null;
}

export class StateRewrite {
  readonly target: StateEnvironment;
  #copied: RowPosition | "nothing" | "everything" = "nothing";

  constructor(target: StateEnvironment) {
    this.target = target;
  }

  /** @throws KvorumError disk_full — harmless; also rethrows errors of `readRows` */
  copy(readRows: ReadRows): Promise<void> {
    return forAllRows(readRows, (rows) => this.#append(rows));
  }

  /** Mirrors the changes of one successful transaction of the source. */
  mirror(changes: readonly TableChange[]): void {
    this.target.transact(() => {
      for (const { table, key, value } of changes.filter((change) => this.#isCopied(change))) {
        if (value === null) {
          this.target.remove(table, key);
        } else {
          this.target.put(table, key, value);
        }
      }
    });
  }

  #append(rows: readonly StateRow[]): void {
    this.target.transact(() => {
      for (const { table, key, value } of rows) {
        this.target.append(table, key, value);
      }
    });
    this.#copied = rows.at(-1) ?? "everything";
    if (this.target.isHeld) {
      throw outOfSpace(`rewrite the state into ${this.target.directory}: not enough free space`);
    }
  }

  #isCopied({ table, key }: RowPosition): boolean {
    const copied = this.#copied;
    if (typeof copied === "string") {
      return copied === "everything";
    }
    return table === copied.table
      ? compareBytes(key, copied.key) <= 0
      : TABLES.indexOf(table) < TABLES.indexOf(copied.table);
  }
}

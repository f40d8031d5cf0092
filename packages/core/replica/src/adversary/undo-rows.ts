// The undo record of an entry: the previous rows of `records` and `databases`, including dropped databases and expired
// records. Kept only while eventual reads are held back (adversary.ts), since it costs a read per written row.
import type { ByteParts } from "@kvorum/base";
import type { AppliedPosition, StateReader, StateTable, StateWriter } from "@kvorum/kv";

/** The tables that ranges are read from. */
export type HeldTable = Extract<StateTable, "records" | "databases">;

/** A row before an entry; owns its bytes. */
export interface UndoRow {
  readonly table: HeldTable;
  readonly key: Uint8Array;
  /** Null if the row did not exist. */
  readonly value: Uint8Array | null;
}

/** The state just before an entry, expressed as the rows that the entry changed. */
export interface UndoRecord {
  /** The position of the preceding entry. */
  readonly position: AppliedPosition;
  readonly rows: readonly UndoRow[];
  /** The memory that it retains, including the entry's payload, since written keys are views into it. */
  readonly sizeBytes: number;
}

export function isHeldTable(table: StateTable): table is HeldTable {
  return table === "records" || table === "databases";
}

/** Encodes bytes as a string with one char code per byte: a Map key that preserves byte order. */
export function rowText(key: Uint8Array): string {
  return String.fromCharCode(...key);
}

/** Writes through to `writer`, and records each row's value before this writer's first change to it. */
export class UndoRowsWriter implements StateWriter {
  readonly #writer: StateWriter;
  readonly #rows = new Map<string, UndoRow>();

  constructor(writer: StateWriter) {
    this.#writer = writer;
  }

  get rows(): readonly UndoRow[] {
    return [...this.#rows.values()];
  }

  get(table: StateTable, key: Uint8Array, lifetime?: "borrowed"): Uint8Array | undefined {
    return this.#writer.get(table, key, lifetime);
  }

  range(table: StateTable, bounds: Parameters<StateReader["range"]>[1]): ReturnType<StateReader["range"]> {
    return this.#writer.range(table, bounds);
  }

  put(table: StateTable, key: Uint8Array, value: ByteParts): void {
    this.#keepFormer(table, key);
    this.#writer.put(table, key, value);
  }

  remove(table: StateTable, key: Uint8Array): void {
    this.#keepFormer(table, key);
    this.#writer.remove(table, key);
  }

  #keepFormer(table: StateTable, key: Uint8Array): void {
    const name = `${table} ${rowText(key)}`;
    if (isHeldTable(table) && !this.#rows.has(name)) {
      const former = this.#writer.get(table, key);
      this.#rows.set(name, {
        table,
        key: new Uint8Array(key),
        value: former === undefined ? null : new Uint8Array(former),
      });
    }
  }
}

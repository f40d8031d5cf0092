// What a client program may be asked to do, in Node, Deno or Go, and the values that it writes.

export interface FeatureTask {
  /**
   * `list` counts rows, and `atomic` mutations. `increment` is a get and a check-and-set, retried until it commits. `watch` is one
   * write that every watcher has received. `queue` is one message that was enqueued and handled. `test` uses a new store.
   */
  readonly operation: "set" | "get" | "list" | "atomic" | "increment" | "watch" | "queue" | "test";
  readonly inFlight: number;
  readonly value: ValueName;
  /** The rows of a list, the mutations of an atomic write, the watchers of a key, or the keys that sets and gets use. */
  readonly size: number;
  /** The rows that a list requests at once. */
  readonly pageRows?: number;
}

export interface FeatureRequest extends FeatureTask {
  /** Null: only write the rows or open the watches that the task needs. */
  readonly durationMs: number | null;
  /** The value for the Go program: a text as it is, and an object as JSON. */
  readonly text: string;
}

/** Rows per atomic write when a table is filled. Also in features.go. */
export const FILL_ROWS = 500;

export const VALUES = {
  "100 B of text": "x".repeat(100),
  "64 kB of text": "x".repeat(64_000),
  "an object of 1 kB": orderOf(7, "Ceramic teapot number"),
  "an object of 42 kB": orderOf(300, "Ceramic teapot number"),
  "Unicode, dates and a map": {
    ...orderOf(20, "Чайник 急須 🫖"),
    history: new Map(Array.from({ length: 50 }, (_, i) => [`шаг ${i}`, new Date(1.7e12 + i)])),
  },
} as const;

export type ValueName = keyof typeof VALUES;

export function textOf(name: ValueName): string {
  const value = VALUES[name];
  return typeof value === "string"
    ? value
    : JSON.stringify(value, (_, part) => (part instanceof Map ? Object.fromEntries(part) : part));
}

/** `order` in features.go has the same fields. */
function orderOf(items: number, title: string): object {
  return {
    customer: { name: "Ada Lovelace", email: "ada@example.com" },
    status: "paid",
    items: Array.from({ length: items }, (_, i) => ({
      id: 100_000 + i,
      sku: `SKU-${i}-BLUE`,
      title: `${title} ${i}`,
      price: 12.5 + i,
      quantity: i % 7,
      inStock: i % 3 > 0,
      tags: ["kitchen", "gift"],
      added: new Date(1.7e12 + i),
    })),
  };
}

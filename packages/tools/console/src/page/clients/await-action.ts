// Waits for a condition on the model's signals, or for the outcome of an action.
import { effect } from "@preact/signals";
import type { UserAction } from "../../protocol/user-action.ts";
import type { ActionRecord, Model } from "../model.ts";

/** Resolves with the first non-null result of `look`, which runs again whenever a signal that it read changes. */
export function found<T>(check: () => T | null, signal: AbortSignal): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const looking = new AbortController();
  const end = effect(() => {
    const what = looking.signal.aborted ? null : check();
    if (what !== null) {
      looking.abort();
      resolve(what);
    }
  });
  const giveUp = (): void => reject(signal.reason);
  signal.addEventListener("abort", giveUp, { once: true });
  if (signal.aborted) {
    giveUp();
  }
  return promise.finally(() => {
    end();
    signal.removeEventListener("abort", giveUp);
  });
}

/** Sends the action and resolves with its id. Other pages may act concurrently, so the record is matched by content. */
export function begin(model: Model, act: UserAction, signal: AbortSignal): Promise<number> {
  const before = new Set(model.records.peek().map(({ id }) => id));
  const noted = found(
    () => model.records.value.find((record) => !before.has(record.id) && isSameAction(record.act, act)) ?? null,
    signal,
  );
  model.act(act);
  return noted.then(({ id }) => id);
}

/** Null if the action never ran, or time was rewound to before it. */
export function findRecord(model: Model, id: number): ActionRecord | null {
  return model.records.value.find((record) => record.id === id) ?? null;
}

export function isSameAction(a: UserAction, b: UserAction): boolean {
  return sameText(a) === sameText(b);
}

/** A canonical form for comparison: serialization may reorder an action's fields. */
function sameText(act: UserAction): string {
  return JSON.stringify(act, (_, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
}

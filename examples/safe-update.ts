// Optimistic updates: read, compute, and commit only if nothing that was read has changed; otherwise retry. With a
// check on every key that the result depends on, a multi-key update is serializable.
import { setTimeout as delay } from "node:timers/promises";
import type { Kv, KvEntryMaybe, KvKey, KvReadOptions } from "kvorum";
import { type Example, readFromRemoteRegion } from "./support/example.ts";

const ATTEMPTS_MAX = 50;
const PAUSE_MS_MAX = 50;
const TRANSFERS_PER_REGION = 10;

/** Returns the new values in key order; null deletes a key. Undefined means no change. */
export type Decision<T> = (values: readonly (T | null)[]) => readonly (T | null)[] | undefined;

/**
 * Reads the keys and atomically commits the result of `decide`, which may run several times.
 * @returns false if `decide` made no change
 * @throws Error — the commit conflicted ATTEMPTS_MAX times in a row
 */
export async function updateSafely<T>(kv: Kv, keys: readonly KvKey[], decide: Decision<T>): Promise<boolean> {
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const entries: readonly KvEntryMaybe<T>[] = await kv.getMany<T[]>([...keys]);
    const decided = decide(entries.map(({ value }) => value));
    if (decided === undefined) {
      return false;
    }
    const update = kv.atomic().check(...entries);
    keys.forEach((key, i) => {
      const value = decided[i] ?? null;
      value === null ? update.delete(key) : update.set(key, value);
    });
    if ((await update.commit()).ok) {
      return true;
    }
    // Exponential backoff with jitter.
    await delay(Math.random() * Math.min(PAUSE_MS_MAX, 2 ** attempt));
  }
  throw new Error(`an update of ${keys.length} keys met a conflict ${ATTEMPTS_MAX} times in a row`);
}

/** Returns false, and transfers nothing, if the balance is insufficient. */
export function transfer(kv: Kv, { from, to, amount }: { from: string; to: string; amount: number }): Promise<boolean> {
  const keys = [
    ["accounts", from],
    ["accounts", to],
  ];
  return updateSafely<number>(kv, keys, ([source, target]) =>
    (source ?? 0) < amount ? undefined : [(source ?? 0) - amount, (target ?? 0) + amount],
  );
}

async function balances(kv: Kv, options?: KvReadOptions): Promise<Readonly<Record<string, number>>> {
  const accounts = await Array.fromAsync(kv.list<number>({ prefix: ["accounts"] }, options));
  return Object.fromEntries(accounts.map(({ key, value }) => [String(key[1]), value]));
}

export const safeUpdate: Example = {
  title: "Safe updates of many keys: an optimistic retry helper",
  run: async (stage) => {
    const { near, far, say } = stage;
    await near.atomic().set(["accounts", "ada"], 100).set(["accounts", "grace"], 100).commit();
    await Promise.all([
      ...Array.from({ length: TRANSFERS_PER_REGION }, () => transfer(near, { from: "ada", to: "grace", amount: 5 })),
      ...Array.from({ length: TRANSFERS_PER_REGION }, () => transfer(far, { from: "grace", to: "ada", amount: 3 })),
    ]);
    const after = await balances(near);
    say(`after ${2 * TRANSFERS_PER_REGION} transfers at once from two regions: ${JSON.stringify(after)}`);
    say(`together still ${Object.values(after).reduce((sum, balance) => sum + balance, 0)}`);
    say(`Ada sends more than she has: ${await transfer(near, { from: "ada", to: "grace", amount: 1000 })}`);
    await transfer(near, { from: "ada", to: "grace", amount: 10 });
    await readFromRemoteRegion(stage, "balances", balances);
    say(
      "An eventual read may be stale, but it is one snapshot: the total is always right. Base writes on strong reads.",
    );
  },
};

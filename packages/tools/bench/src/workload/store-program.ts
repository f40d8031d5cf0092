// A program that measures a Kv which it has open. It runs in Deno and in Node, and knows the part of the API that both have.
import { measureClosedLoop, type Rate } from "../closed-loop.ts";
import { serveTasks } from "../process/serve-tasks.ts";
import { FILL_KEYS, type StoreTask, spreadOver } from "../store-task.ts";

/** The part of Deno's Kv API that is measured; Deno's own types are not those of the rest of the repository. */
export interface StoreKv {
  set(key: StoreKey, value: Uint8Array): Promise<Committed>;
  get(key: StoreKey, options?: { readonly consistency: "eventual" }): Promise<unknown>;
  list(selector: { readonly prefix: readonly [string] }, options: { readonly limit: number }): AsyncIterable<unknown>;
  atomic(): StoreAtomic;
}

interface StoreAtomic {
  check(check: OwnKey): StoreAtomic;
  set(key: StoreKey, value: Uint8Array): StoreAtomic;
  commit(): Promise<Committed | { readonly ok: false }>;
}

type StoreKey = readonly [string, number];

/** A key with one writer at a time, and the result of its last write. */
interface OwnKey {
  readonly key: StoreKey;
  readonly versionstamp: string | null;
}

type Committed = { readonly ok: true; readonly versionstamp: string };

/** Rows of one page of a list. */
const LIST_PAGE_ROWS = 100;

export async function runStoreProgram(kv: StoreKv): Promise<void> {
  const ownKeys: OwnKey[] = [];
  await serveTasks<StoreTask>((task) => perform(kv, task, ownKeys));
}

async function perform(kv: StoreKv, task: StoreTask, ownKeys: OwnKey[]): Promise<Rate> {
  const { operation, inFlight, durationMs, operationsMin, keys, valueBytes } = task;
  const value = new Uint8Array(valueBytes).fill(1);
  const keyOf = (number: number): StoreKey => ["bench", spreadOver(keys, number)];
  switch (operation) {
    case "set":
      return await measureClosedLoop({
        inFlight,
        durationMs,
        operationsMin,
        operation: (number) => kv.set(keyOf(number), value),
      });
    case "fill":
      return await measureClosedLoop({
        inFlight,
        durationMs,
        operationsMin,
        operation: (number) => setTogether(kv, { first: number * FILL_KEYS, value }),
      });
    case "get":
      return await measureClosedLoop({
        inFlight,
        durationMs,
        operationsMin,
        operation: (number) => kv.get(keyOf(number)),
      });
    case "get_eventual":
      return await measureClosedLoop({
        inFlight,
        durationMs,
        operationsMin,
        operation: (number) => kv.get(keyOf(number), { consistency: "eventual" }),
      });
    case "check_and_set":
      return await measureClosedLoop({
        inFlight,
        durationMs,
        operation: checkAndSet(kv, { value, inFlight, ownKeys }),
      });
    case "list": {
      const rate = await measureClosedLoop({ inFlight, durationMs, operation: () => listPage(kv) });
      return { ...rate, perSecond: rate.perSecond * LIST_PAGE_ROWS };
    }
  }
}

function setTogether(
  kv: StoreKv,
  { first, value }: { readonly first: number; readonly value: Uint8Array },
): Promise<unknown> {
  let atomic = kv.atomic();
  for (let key = first; key < first + FILL_KEYS; key++) {
    atomic = atomic.set(["bench", key], value);
  }
  return atomic.commit();
}

/** One key per operation in flight, so that none conflict: each checks the versionstamp of its key's last commit. */
function checkAndSet(
  kv: StoreKv,
  { value, inFlight, ownKeys }: { readonly value: Uint8Array; readonly inFlight: number; readonly ownKeys: OwnKey[] },
): () => Promise<void> {
  while (ownKeys.length < inFlight) {
    ownKeys.push({ key: ["own", ownKeys.length], versionstamp: null });
  }
  return async () => {
    const own = ownKeys.pop();
    if (own === undefined) {
      throw new Error("more operations in flight than asked for");
    }
    const result = await kv.atomic().check(own).set(own.key, value).commit();
    if (!result.ok) {
      throw new Error(
        `the check of ${own.key.join("/")} at ${own.versionstamp} failed, although no other client writes it`,
      );
    }
    ownKeys.push({ key: own.key, versionstamp: result.versionstamp });
  };
}

async function listPage(kv: StoreKv): Promise<void> {
  let rows = 0;
  for await (const _ of kv.list({ prefix: ["bench"] }, { limit: LIST_PAGE_ROWS })) {
    rows += 1;
  }
  if (rows !== LIST_PAGE_ROWS) {
    throw new Error(`a page has ${LIST_PAGE_ROWS} rows, found ${rows}: the keys are not all set yet`);
  }
}

// A program that measures a Kv which it has open.
import type { Kv, KvKey } from "@kvorum/sdk";
import { measureClosedLoop, type Rate } from "../closed-loop.ts";
import { serveTasks } from "../process/serve-tasks.ts";
import { FILL_KEYS, type StoreTask, spreadOver } from "../store-task.ts";

export async function runStoreProgram(kv: Kv): Promise<void> {
  await serveTasks<StoreTask>((task) => perform(kv, task));
}

async function perform(kv: Kv, task: StoreTask): Promise<Rate> {
  const { operation, inFlight, durationMs, operationsMin, keys, valueBytes } = task;
  const value = new Uint8Array(valueBytes).fill(1);
  const keyOf = (number: number): KvKey => ["bench", spreadOver(keys, number)];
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
  }
}

function setTogether(
  kv: Kv,
  { first, value }: { readonly first: number; readonly value: Uint8Array },
): Promise<unknown> {
  let atomic = kv.atomic();
  for (let key = first; key < first + FILL_KEYS; key++) {
    atomic = atomic.set(["bench", key], value);
  }
  return atomic.commit();
}

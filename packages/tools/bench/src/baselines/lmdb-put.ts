// The baseline for a durable write to the store: plain LMDB with random keys, each put awaited until it is flushed.
import { join } from "node:path";
import { open } from "lmdb";
import { measureClosedLoop, pause, type Rate } from "../closed-loop.ts";
import { KEYS, SETTLE_MS, VALUE_BYTES } from "../limits.ts";
import { spreadOver } from "../store-task.ts";

/** The same as in the store's environments. */
const LMDB_PAGE_BYTES = 8_192;

/** One rate per level, in order. @param directory on the disk to be measured */
export async function measureLmdbPuts(options: {
  readonly directory: string;
  readonly levels: readonly number[];
  readonly warmupMs: number;
  readonly windowMs: number;
}): Promise<readonly Rate[]> {
  const { directory, levels, warmupMs, windowMs } = options;
  const store = open({
    path: join(directory, "lmdb"),
    pageSize: LMDB_PAGE_BYTES,
    keyEncoding: "binary",
    encoding: "binary",
  });
  const value = Buffer.alloc(VALUE_BYTES, 1);
  const operation = async (number: number): Promise<void> => {
    await store.put(Buffer.from(`bench/${spreadOver(KEYS, number)}`), value);
    await store.flushed;
  };
  await measureClosedLoop({ inFlight: Math.max(...levels), durationMs: warmupMs, operation });
  const rates: Rate[] = [];
  for (const inFlight of levels) {
    await pause(SETTLE_MS);
    rates.push(await measureClosedLoop({ inFlight, durationMs: windowMs, operation }));
  }
  await store.close();
  return rates;
}

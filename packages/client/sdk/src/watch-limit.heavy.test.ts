// The limit on the watches that a replica keeps waiting.
import { expect, onTestFinished, test, vi } from "vitest";
import { openMemoryKv } from "./testing/open-memory-kv.ts";

test("watch: a replica at its limit refuses a new watch, and every open one still sees a change", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { kv } = openMemoryKv();
  // More than the replica parks. All are open before the first one waits.
  const readers = Array.from({ length: 10_010 }, () => kv.watch([["a"]]).getReader());
  await vi.advanceTimersByTimeAsync(100);
  await Promise.all(readers.map((reader) => reader.read()));
  await vi.advanceTimersByTimeAsync(1_000);
  await expect(
    kv
      .watch([["a"]])
      .getReader()
      .read(),
  ).rejects.toMatchObject({ code: "resource_exhausted" });
  await kv.set(["a"], 1);
  await vi.advanceTimersByTimeAsync(1_000);
  const values = await Promise.all(readers.map(async (reader) => (await reader.read()).value?.[0]?.value));
  expect(new Set(values)).toEqual(new Set([1]));
  kv.close();
});

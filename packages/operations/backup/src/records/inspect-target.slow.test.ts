import { openMemoryStore } from "@kvorum/embedded";
import { Kv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { countOlderRecords } from "./inspect-target.ts";

test("countOlderRecords: stops after the batch that exceeds its time or 100,000 records, unless that was the last", async () => {
  const submitter = await openMemoryStore();
  using kv = new Kv({ submitter, consistency: "strong", timeoutMs: 60_000, onClose: () => submitter.close() });
  const reader = { submitter, database: "", consistency: { level: "strong" }, timeoutMs: 60_000 } as const;
  const count = (durationMsMax: number) =>
    countOlderRecords(reader, undefined, { signal: new AbortController().signal, durationMsMax });
  await kv.set([0], 0);
  expect(await count(-1)).toEqual({ count: 1, isLowerBound: false });
  await Promise.all(Array.from({ length: 1_200 }, (_, key) => kv.set([key], key)));
  expect(await count(-1)).toEqual({ count: 500, isLowerBound: true });
  expect(await count(Number.POSITIVE_INFINITY)).toEqual({ count: 1_200, isLowerBound: false });
  for (let batch = 0; batch < 101; batch++) {
    const keys = Array.from({ length: 1_000 }, (_, key) => ["more", batch, key]);
    await keys.reduce((write, key) => write.set(key, 0), kv.atomic()).commit();
  }
  expect(await count(Number.POSITIVE_INFINITY)).toEqual({ count: 100_500, isLowerBound: true });
});

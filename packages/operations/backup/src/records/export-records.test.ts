import { openMemoryStore } from "@kvorum/embedded";
import { failedOutcome, type Operation } from "@kvorum/kv";
import { Kv } from "@kvorum/sdk";
import { expect, onTestFinished, test } from "vitest";
import { exportRecords } from "./export-records.ts";

test("exportRecords: a database with records needs no leader, even if the prefix matches none", async () => {
  const store = await openMemoryStore();
  onTestFinished(() => store.close());
  await new Kv({ submitter: store, database: "shop", consistency: "strong", timeoutMs: 30_000 }).set(["a", 1], 1);
  const submitter = {
    submit: async (operation: Operation) =>
      operation.kind === "read" ? await store.submit(operation) : failedOutcome("no_leader", "no leader"),
  };
  const options = {
    submitter,
    prefix: ["z"],
    after: null,
    consistency: { level: "eventual" } as const,
    timeoutMs: 30_000,
  };
  const exported = (database: string) => Array.fromAsync(exportRecords({ ...options, database }));
  expect(await exported("shop")).toEqual([]);
  await expect(exported("shpo")).rejects.toMatchObject({ code: "no_leader" });
});

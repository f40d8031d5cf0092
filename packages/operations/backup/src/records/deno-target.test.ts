import { readdirSync } from "node:fs";
import { join } from "node:path";
import { openMemoryStore } from "@kvorum/embedded";
import { failedOutcome } from "@kvorum/kv";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { expect, onTestFinished, test } from "vitest";
import { exportToDeno } from "./deno-target.ts";

test("exportToDeno: leaves no file after Ctrl-C or a failed read, since Deno would open it as a whole database", async () => {
  const directory = createTestDirectory();
  const store = await openMemoryStore();
  onTestFinished(() => store.close());
  const controller = new AbortController();
  const options = {
    database: "",
    prefix: null,
    after: null,
    consistency: { level: "strong" },
    timeoutMs: 30_000,
    signal: controller.signal,
    onProgress: () => controller.abort(),
  } as const;
  const file = join(directory, "kv.db");
  const failing = { submit: async () => failedOutcome("no_leader", "no leader") };
  await expect(exportToDeno(file, { ...options, submitter: failing })).rejects.toMatchObject({ code: "no_leader" });
  expect(await exportToDeno(file, { ...options, submitter: store })).toBeNull();
  expect(readdirSync(directory)).toEqual([]);
});

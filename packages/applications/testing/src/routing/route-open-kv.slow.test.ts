import type { DenoKv } from "@kvorum/host/open-kv";
import { expect, onTestFinished, test } from "vitest";
import { createCluster } from "../emulated/create-cluster.ts";
import { installRoutedOpenKv, routeOpenKv } from "./route-open-kv.ts";

test("routeOpenKv: without virtualTime, a cron job runs at the next real minute", {
  tags: ["full"],
  timeout: 120_000,
}, async () => {
  // Not at import: other files share this worker, and no hook runs after a file whose tests are skipped.
  const finished = new AbortController();
  onTestFinished(() => finished.abort());
  installRoutedOpenKv(finished.signal);
  const openKv: (path?: string) => Promise<DenoKv> = Reflect.get(globalThis, "Deno").openKv;
  const kv = await openKv();
  await using cluster = await createCluster("local");
  routeOpenKv(cluster);
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const dueAtMs = Math.ceil(Date.now() / 60_000) * 60_000;
  const ranAtMs = await new Promise((resolve) => {
    Reflect.get(globalThis, "Deno").cron("tick", "* * * * *", { signal: stop.signal }, async () => {
      await kv.set(["tick"], true);
      resolve(Date.now());
    });
  });
  expect(ranAtMs).toBeGreaterThanOrEqual(dueAtMs);
  expect((await kv.get(["tick"])).value).toBe(true);
});

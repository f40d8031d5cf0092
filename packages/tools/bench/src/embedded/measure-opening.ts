// Measures the time to reopen an embedded store. The store stays open, so killing this process leaves the same log for
// the next one.
import { openKv } from "@kvorum/embedded";

/** @returns ms until the first read was answered */
export async function measureOpening(folder: string): Promise<number> {
  const startMs = performance.now();
  const kv = await openKv(folder);
  await kv.get(["bench", 0]);
  return performance.now() - startMs;
}

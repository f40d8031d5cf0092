// Over real TCP too, a replica that is behind uses the link for new data. The rates are low enough for a busy machine's processes to
// leave the relay as the limit; test/replication/replica/link-use.heavy.test.ts covers faster links on virtual time.
import { parseRegion } from "@kvorum/base";
import { monotonicNowMs } from "@kvorum/transport";
import { expect, test } from "vitest";
import { LINK_USE_MIN, TransferRate, twoRegions, VALUE_BYTES } from "../../support/link-use.ts";
import { waitUntil } from "../../support/wait-until.ts";
import { DistantCluster } from "./distant-cluster.ts";

const VALUE = new Uint8Array(VALUE_BYTES);

for (const how of ["log", "snapshot"]) {
  for (const { bytesPerSecond, rttMs, values } of [
    { bytesPerSecond: 50_000, rttMs: 190, values: 30 },
    { bytesPerSecond: 4_000_000, rttMs: 190, values: 300 },
    // As many bytes in flight as at 100 MB/s and 190 ms, for a quarter of the CPU time.
    // The source of a snapshot works a quarter of the time at most (SNAPSHOT_PAUSE_FACTOR), which is about 20 MB/s on a slow core.
    how === "log"
      ? { bytesPerSecond: 25_000_000, rttMs: 760, values: 3_000 }
      : { bytesPerSecond: 10_000_000, rttMs: 760, values: 1_500 },
  ]) {
    test(`link use: catching up from the ${how} fills a TCP link of ${bytesPerSecond} B/s`, async () => {
      const settings = how === "snapshot" ? { logKeptBytes: 65_536 } : {};
      await using cluster = await DistantCluster.start(twoRegions({ bytesPerSecond, rttMs }), settings);
      using kv = await cluster.openKv(parseRegion("near"));
      await kv.set([0], VALUE);
      const appliedIndex = await cluster.untilEqual();
      await cluster.whileDown("far-a", async () => {
        for (let key = 0; key < values; key++) {
          await kv.set([key], VALUE);
        }
        while (how === "snapshot" && (await cluster.statusOf("near-a")).firstIndex <= appliedIndex + 1) {
          await kv.set([0], VALUE);
        }
        // Closes the snapshot that was opened for the far region when the log passed it, which has few of the values.
        await cluster.whileDown("near-a", async () => undefined);
        await kv.set(["last"], 0);
      });
      const { commitIndex } = await cluster.statusOf("near-a");
      const rate = new TransferRate(values);
      await waitUntil({
        what: "the far region has caught up",
        timeoutMs: 120_000,
        look: async () => {
          const status = await cluster.statusOf("far-a");
          const rows = status.catchUp?.kind === "snapshot" ? status.catchUp.rows : 0;
          rate.observe(how === "log" ? status.appliedIndex - appliedIndex : rows, monotonicNowMs());
          return status.appliedIndex >= commitIndex || undefined;
        },
      });
      console.log(`${how}, ${bytesPerSecond} B/s: ${Math.round((100 * rate.bytesPerSecond) / bytesPerSecond)}% used`);
      expect(rate.bytesPerSecond / bytesPerSecond).toBeGreaterThan(LINK_USE_MIN);
    });
  }
}

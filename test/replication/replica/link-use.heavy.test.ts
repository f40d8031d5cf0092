// A replica that is behind uses the link for new data, whatever its bandwidth.
import { expect, test } from "vitest";
import { LINK_USE_MIN, TransferRate, twoRegions, VALUE_BYTES } from "../../support/link-use.ts";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const VALUE = "x".repeat(VALUE_BYTES);
const SMALL_LOG = { logKeptBytesMax: 64 * 1024, checkpointIntervalMsMin: 0 };

/** A cluster whose far region was cut off while `values` were written, one per entry. */
async function behind(bytesPerSecond: number, { values = 0, how = "log", far = ["far-a"] }) {
  const settings = how === "snapshot" ? SMALL_LOG : {};
  const cluster = new ReplicaCluster({ seed: 1, topology: twoRegions({ bytesPerSecond, far }), settings });
  const leader = await cluster.untilLeader();
  await cluster.untilCaughtUp();
  cluster.cutOff("far");
  await cluster.clock.advance(15_000); // sources keep the log for a learner that was there before
  for (let key = 0; key < values; key++) {
    await cluster.outcomeOf(leader, setOperation(`key-${key}`, VALUE));
  }
  await cluster.clock.advance(2_000);
  cluster.heal();
  return cluster;
}

test.for(
  ["log", "snapshot"].flatMap((how) =>
    [
      { bytesPerSecond: 50_000, values: 60 },
      { bytesPerSecond: 400_000, values: 100 },
      { bytesPerSecond: 5_000_000, values: 300 },
      { bytesPerSecond: 100_000_000, values: 2_000 },
    ].map((link) => ({ how, ...link })),
  ),
)(
  "link use: catching up from the $how fills a link of $bytesPerSecond B/s",
  async ({ how, bytesPerSecond, values }) => {
    const cluster = await behind(bytesPerSecond, { values, how });
    const { commitIndex } = cluster.statusOf("near-a");
    const rate = new TransferRate(values);
    const hasCaughtUp = () => {
      const { catchUp, appliedIndex } = cluster.statusOf("far-a");
      const rows = catchUp?.kind === "snapshot" ? catchUp.rows : 0;
      rate.observe(how === "log" ? values - (commitIndex - appliedIndex) : rows, cluster.clock.now());
      return appliedIndex >= commitIndex;
    };
    const withinMs = 6_000 + (1e3 * values * VALUE_BYTES) / (LINK_USE_MIN * bytesPerSecond);
    await cluster.clock.runUntil(hasCaughtUp, { withinMs, what: "the far region has caught up" });
    expect(rate.bytesPerSecond / bytesPerSecond).toBeGreaterThan(LINK_USE_MIN);
    expect(cluster.eventsOf("far-a").some((event) => event.startsWith("snapshot_fetch"))).toBe(how === "snapshot");
  },
);

test.for(["log", "snapshot"])("link use: the %s crosses the link once for three datacenters", async (how) => {
  const [bytesPerSecond, values, far] = [400_000, 200, ["far-a", "far-b", "far-c"]];
  const cluster = await behind(bytesPerSecond, { values, how, far });
  await cluster.untilCaughtUp(6_000 + (1e3 * values * VALUE_BYTES) / (LINK_USE_MIN * bytesPerSecond));
  expect(cluster.digests).toHaveLength(1);
});

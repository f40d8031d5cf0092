// After a timeout, the response to a learner's new pull waits behind the entries of its old subscription. If the learner took that for
// silence, each further pull would lengthen the queue.
import { expect, test } from "vitest";
import { twoRegions } from "../../support/link-use.ts";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test("a learner keeps its new subscription while the entries of the old one arrive", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: twoRegions({ bytesPerSecond: 9_000 }) });
  const leader = await cluster.untilLeader();
  await cluster.untilCaughtUp();
  // After an idle period, the source sends a whole burst at once.
  await cluster.clock.advance(10_000);
  // Each value is too small to be announced, and takes longer than a source may be silent.
  for (let key = 0; key < 15; key++) {
    await cluster.outcomeOf(leader, setOperation(`key-${key}`, "x".repeat(20_000)));
  }
  // The values cross the link twice, in 34 s each.
  await cluster.untilCaughtUp(80_000);
  expect(cluster.eventsOf("far-a").filter((event) => event.startsWith("ship_source_lost"))).toHaveLength(1);
});

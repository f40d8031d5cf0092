// A voter without a leader pulls from its peers, to learn whether it was removed. A subscription that outlived this probe would send
// every later entry back over the WAN, on a link that a backlog may need.
import { expect, test } from "vitest";
import { ReplicaCluster } from "../../support/replica-cluster.ts";

test("a voter that has a leader again is sent no entries by the peers that it probed", async () => {
  const shippedTo: string[] = [];
  const cluster = new ReplicaCluster({
    seed: 1,
    topology: "deploy",
    onSent: (_, message, to) => void (message.kind === "ship_entries" && shippedTo.push(to)),
  });
  const leader = await cluster.untilLeader();
  await cluster.untilCaughtUp();
  const [voter = "", other = ""] = cluster.statusOf(leader).configuration.voters.filter((id) => id !== leader);
  cluster.crash(leader);
  cluster.crash(other);
  await cluster.clock.runUntil(() => shippedTo.includes(voter), { withinMs: 30_000, what: "a response to a probe" });
  cluster.start(leader);
  cluster.start(other);
  const next = await cluster.untilLeader();
  await cluster.clock.advance(1_500);

  shippedTo.length = 0;
  await cluster.mustWrite(next, "key");
  await cluster.untilCaughtUp();
  expect(shippedTo).not.toEqual([]);
  expect(shippedTo).not.toContain(voter);
});

// A leader loses its disk and restarts as a learner before its followers have missed it. They still name it as the leader. If it
// repeated that in its refusals, they would forward each operation to it again at once.
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

test("a former leader that lost its disk never names itself as the leader", async () => {
  const refusals: { from: string; hint: string | null }[] = [];
  const cluster = new ReplicaCluster({
    seed: 1,
    topology: "local",
    onSent: (from, message) => {
      if (message.kind === "forward_response" && message.outcome.kind === "failed") {
        refusals.push({ from, hint: message.outcome.leader });
      }
    },
  });
  const leader = await cluster.untilLeader();
  const follower = leader === "local-a" ? "local-b" : "local-a";
  await cluster.outcomeOf(leader, setOperation("key", "value"));
  await cluster.untilCaughtUp();

  cluster.wipe(leader);
  cluster.start(leader);
  await cluster.clock.runUntil(() => cluster.isUp(leader) && cluster.statusOf(leader).appliedIndex > 0, {
    withinMs: 10_000,
    what: "the former leader's catch-up",
  });
  expect(textOf(await cluster.outcomeOf(follower, getOperation("key", "strong")))).toBe("value");
  expect(refusals.length).toBeGreaterThan(0);
  expect(refusals.filter(({ from, hint }) => from === hint)).toEqual([]);
});

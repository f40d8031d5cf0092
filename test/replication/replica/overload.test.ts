// More work than one loop iteration should take, on virtual time.
import { times } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test.each(["strong", "eventual"] as const)(
  "large %s lists: a few are served per loop iteration, and a single-key read overtakes them",
  async (level) => {
    const cluster = new ReplicaCluster({ seed: 5, topology: "local" });
    const leader = await cluster.untilLeader();
    for (let i = 0; i < 20; i++) {
      await cluster.outcomeOf(leader, setOperation(`key-${i}`, "x".repeat(60_000)));
    }
    const ranges = [{ start: encodeKey(["a"]), end: encodeKey(["z"]), limit: 20, reverse: false }];
    const lists = times(30, () =>
      cluster.submit(leader, { kind: "read", ranges, consistency: { level }, timeoutMs: 5_000 }),
    );
    const served = (): number => lists.filter(({ outcome }) => outcome?.kind === "read").length;
    await cluster.outcomeOf(leader, getOperation("key-0", level));
    expect(served()).toBeLessThan(10);
    // The next loop iteration waits for a timer, which takes at least 1 ms.
    await cluster.clock.runUntil(() => served() === lists.length, { withinMs: lists.length, what: "all lists" });
  },
);

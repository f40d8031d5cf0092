// Crash recovery writes to the log before the replica runs.
import { createLogIndex, createTerm, createWallMs } from "@kvorum/base";
import { createEntry } from "@kvorum/raft";
import type { LogStore } from "@kvorum/replica";
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const LEARNER = "europe-west3-b";

/** What a learner's log holds after a crash during its promotion. */
function appendUncommitted(log: LogStore): Promise<void> {
  const { lastIndex, lineage } = log;
  const term = createTerm(100);
  const fields = { epoch: lineage.epoch, term, index: createLogIndex(lastIndex + 1), leaderTimeMs: createWallMs(2e12) };
  return log.append({
    hardState: { term, vote: null, commitIndex: lastIndex },
    entries: [createEntry({ ...fields, kind: "noop", payload: new Uint8Array() })],
  });
}

/** What a log holds after a crash while a forced failover discards its history. */
function markResetting(log: LogStore): Promise<void> {
  return log.append({ hardState: undefined, entries: [], lineage: { ...log.lineage, resetting: true } });
}

test.each([
  ["dropping uncommitted entries", appendUncommitted],
  ["clearing both stores", markResetting],
])("start: on a full disk, %s waits for space", async (_, interrupt) => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "deploy" });
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("key", "before"));
  await cluster.untilCaughtUp();
  const datacenter = cluster.sim.datacenter(LEARNER);
  cluster.cutOff(LEARNER);
  const { log } = await datacenter.withStores((stores) => stores);
  void interrupt(log);
  await cluster.clock.advance(100);
  // Writes use the ballast until one has to wait.
  for (let isWritten = true; isWritten;) {
    datacenter.setFreeBytes(0);
    isWritten = false;
    void log.append({ hardState: log.hardState, entries: [] }).then(
      () => {
        isWritten = true;
      },
      () => undefined,
    );
    await cluster.clock.advance(100);
  }
  cluster.crash(LEARNER);
  datacenter.setFreeBytes(0);
  cluster.start(LEARNER);
  cluster.heal();
  await cluster.clock.advance(5_000);
  expect([cluster.fatal, datacenter.replica]).toEqual([[], null]);

  datacenter.setFreeBytes(null);
  await cluster.outcomeOf(leader, setOperation("key", "after"));
  await cluster.clock.advance(10_000);
  expect(cluster.statusOf(LEARNER).stateDigest).toBe(cluster.statusOf(leader).stateDigest);
});

// The operator declares the primary region down, and it is not. Nothing is guaranteed then, but a replica that has evidence of a
// second primary must act on it.
import { MemoryNetwork } from "@kvorum/transport";
import { expect, test, vi } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

test("--primary-down: a claimant that hears the old leader waits for its lease to expire", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const [america = [], europe = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const [claimant = "", sibling = ""] = europe;
  expect(await write(cluster, await cluster.untilLeader())).toBe("committed");
  await cluster.untilCaughtUp();
  for (const id of [...america, sibling]) {
    cluster.crash(id);
  }

  // The claim waits for the sibling. Meanwhile the primary region returns, acquires a lease and is partitioned.
  const begin = { kind: "begin_epoch", voters: europe, isPrimaryDown: true } as const;
  for (const id of america) {
    cluster.start(id);
  }
  await cluster.clock.advance(1900);
  await expect(cluster.control(claimant, begin, 100)).rejects.toThrow("begin_epoch");
  const oldLeader = await cluster.untilLeader();
  expect(await write(cluster, oldLeader)).toBe("committed");
  cluster.cutOff(cluster.topology.primaryRegion);
  cluster.start(sibling);

  const isServing = (): boolean => cluster.statusOf(claimant).lease?.held === true;
  await cluster.clock.runUntil(isServing, { withinMs: 30_000, what: "the new primary" });
  expect(await write(cluster, claimant)).toBe("committed");
  expect(await write(cluster, oldLeader)).toBe("failed");
});

test("--primary-down: a leader that hears of a later epoch stops acknowledging, though it holds a lease", async () => {
  // An announcement would make it join that epoch.
  const unannounced = dropAnnouncements();
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const [america = [], europe = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  const [claimant = ""] = europe;
  const oldLeader = await cluster.untilLeader();
  expect(await write(cluster, oldLeader)).toBe("committed");
  await cluster.untilCaughtUp();
  // The old primary still receives, so the new leader's lease request reaches it.
  const from = cluster.topology.primaryRegion;
  cluster.sim.network.change({ changes: [{ from, to: null, bothWays: false, partitioned: true }] });
  await cluster.clock.advance(500);
  for (const id of america) {
    unannounced.add(id);
  }

  await cluster.control(claimant, { kind: "begin_epoch", voters: europe, isPrimaryDown: true });
  expect(await write(cluster, claimant)).toBe("committed");
  expect(cluster.statusOf(oldLeader)).toMatchObject({ epoch: 0, lease: { held: true } });
  expect(await write(cluster, oldLeader, 20)).toBe("failed");
});

test("--primary-down: regions that have never heard from the cluster do not begin an empty one", async () => {
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  const [, europe = []] = cluster.topology.regions.map(({ datacenters }) => datacenters);
  cluster.cutOff(cluster.topology.primaryRegion);
  await cluster.untilLeader();
  const begin = { kind: "begin_epoch", voters: europe, isPrimaryDown: true } as const;
  await expect(cluster.control(europe[0] ?? "", begin)).rejects.toThrow("would be a new, empty cluster");
});

/** @returns the datacenters that receive none, for the test to fill */
function dropAnnouncements(): Set<string> {
  const receivers = new Set<string>();
  const { attach } = MemoryNetwork.prototype;
  vi.spyOn(MemoryNetwork.prototype, "attach").mockImplementation(function (this: MemoryNetwork, id) {
    const transport = attach.call(this, id);
    return {
      onMessage: (handler) => transport.onMessage(handler),
      send: (to, message) => {
        const announces = message.kind === "epoch_notice" || (message.kind === "heartbeat" && message.announcement);
        if (!(announces && receivers.has(to))) {
          transport.send(to, message);
        }
      },
    };
  });
  return receivers;
}

async function write(cluster: ReplicaCluster, at: string, timeoutMs = 1000): Promise<string> {
  return (await cluster.outcomeOf(at, setOperation("key", "value", { timeoutMs }))).kind;
}

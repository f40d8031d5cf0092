// After a fault, a replica receives at its link's rate and serves what it has, but never an earlier state than it has shown.
import { createCluster } from "@kvorum/testing";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const [PRIMARY, REMOTE] = ["us-east4", "asia-southeast1"];
const LEARNER = "asia-southeast1-a";

async function startCluster(settings = {}) {
  const cluster = new ReplicaCluster({ seed: 1, settings });
  const leader = await cluster.untilLeader();
  const follower = cluster.statusOf(leader).configuration.voters.find((id) => id !== leader) ?? "";
  const write = async (value: string, count = 1) => {
    for (let i = 1; i <= count; i++) {
      await cluster.outcomeOf(leader, setOperation("key", i === count ? value : "x".repeat(10_000)));
    }
  };
  const restart = async (id: string, ending: "stop" | "crash") => {
    cluster[ending](id);
    await cluster.clock.runUntil(() => !cluster.isUp(id), { withinMs: 10_000, what: "the process ends" });
    cluster.start(id);
    await cluster.clock.runUntil(() => cluster.isUp(id), { withinMs: 10_000, what: "the process starts" });
  };
  const read = async (id: string) => {
    const outcome = await cluster.outcomeOf(id, getOperation("key", "eventual"));
    return outcome.kind === "failed" ? `${outcome.code}: ${outcome.message}` : textOf(outcome);
  };
  return { cluster, follower, write, restart, read };
}

const CHECKPOINTS = { logKeptBytesMax: 30_000, checkpointIntervalMsMin: 100 };
const UNCONFIRMED = expect.stringMatching(/^replica_diverged: .*power failure.*until a leader confirms/);

test.for([
  ["learner", "stop", 0, "last"],
  ["learner", "crash", 0, "last"],
  ["voter", "stop", 0, "last"],
  ["voter", "crash", 3_000, "last"],
  ["voter", "crash", 0, UNCONFIRMED],
] as const)(
  "restart in a partition: a %s after a %s, %i ms after a write",
  async ([role, ending, quietMs, expected]) => {
    for (const settings of [{}, CHECKPOINTS]) {
      const { cluster, follower, write, restart, read } = await startCluster(settings);
      const id = role === "voter" ? follower : LEARNER;
      await write("earlier", 10);
      await cluster.clock.advance(500);
      await write("last");
      await cluster.untilCaughtUp();
      cluster.cutOff(id);
      await cluster.clock.advance(quietMs);
      await restart(id, ending);
      expect(await read(id)).toEqual(expected);
      await restart(id, "stop");
      expect(await read(id), "after a second restart").toEqual(expected);
      cluster.heal();
      await cluster.clock.advance(3_000);
      expect(await read(id)).toBe("last");
    }
  },
);

test("restart: no read sees the state while a long log is replayed", async () => {
  const { cluster, write, restart, read } = await startCluster();
  await write("last", 400);
  await cluster.untilCaughtUp();
  cluster.cutOff(LEARNER);
  await restart(LEARNER, "crash");
  expect(await read(LEARNER)).toMatch(/^replica_diverged: this replica is rebuilding its state from its log/);
  await cluster.clock.advance(100);
  expect(await read(LEARNER)).toBe("last");
});

test.for(["stop", "crash"] as const)(
  "restart: a wiped learner that has refilled half of its log serves nothing after a %s",
  async (ending) => {
    const { cluster, write, restart, read } = await startCluster();
    await write("last", 100);
    await cluster.untilCaughtUp();
    cluster.sim.network.change({
      changes: [{ from: LEARNER, to: null, bothWays: true, bandwidthBytesPerSecond: 100_000 }],
    });
    cluster.wipe(LEARNER);
    cluster.start(LEARNER);
    await cluster.clock.runUntil(() => cluster.isUp(LEARNER) && cluster.statusOf(LEARNER).appliedIndex > 30, {
      withinMs: 30_000,
      what: "the refill",
    });
    cluster.cutOff(LEARNER);
    await restart(LEARNER, ending);
    await cluster.clock.advance(1_000);
    expect(await read(LEARNER)).toMatch(/^replica_diverged: .*until it has caught up with the leader/);
    cluster.heal();
    await cluster.untilCaughtUp();
    await cluster.clock.advance(500);
    cluster.cutOff(LEARNER);
    await restart(LEARNER, ending);
    await cluster.clock.advance(100);
    expect(await read(LEARNER)).toBe("last");
  },
);

test("a learner that resumes from a pause with a backlog catches up at once", async () => {
  await using cluster = await createCluster("deploy");
  cluster.bandwidth(PRIMARY, REMOTE, 200_000);
  const kv = cluster.client(PRIMARY);
  for (let i = 0; i < 60; i++) {
    await kv.set(["key"], new Uint8Array(16_000));
  }
  await cluster.advance(1_000);
  cluster.pause(REMOTE);
  await cluster.advance(25_000);
  cluster.resume(REMOTE);
  const resumedAtMs = cluster.nowMs;
  await cluster.caughtUp();
  // The link needs up to 4 s.
  expect(cluster.nowMs - resumedAtMs).toBeLessThan(7_000);
});

test("a learner with a backlog serves bounded reads after a change of leader", async () => {
  await using cluster = await createCluster("deploy");
  cluster.bandwidth(PRIMARY, REMOTE, 100_000);
  const [writer, reader] = [cluster.client(PRIMARY), cluster.client(REMOTE)];
  const startMs = cluster.nowMs;
  for (let i = -15; i < 100; i++) {
    await cluster.sleepUntil(startMs + 215 * i);
    await writer.set(["key"], new Uint8Array(20_000));
    await (i === 10 ? cluster.transferLeadership() : undefined);
  }
  const { provenance } = await reader.get(["other"], { consistency: { level: "bounded", maxStalenessMs: 10_000 } });
  expect(provenance.region).toBe(REMOTE);
  expect(cluster.status.find(({ datacenter }) => datacenter === LEARNER)?.lagEntries).toBeGreaterThan(3);
});

test("the region lease changes through the log, unless a member is down", async () => {
  const { cluster, follower } = await startCluster();
  await cluster.untilCaughtUp();
  const leader = cluster.leader ?? "";
  const { voters, learners } = cluster.statusOf(leader).configuration;
  const change = (regionLeaseMs: number) =>
    cluster.control(leader, { kind: "change_configuration", voters, learners, regionLeaseMs });
  await cluster.clock.advance(1_000);
  for (const regionLeaseMs of [2_000, 0, 30_000]) {
    await change(regionLeaseMs);
    await cluster.clock.advance(1_000);
    expect(new Set(cluster.sim.statuses.map(({ loggedLeaseMs }) => loggedLeaseMs))).toEqual(new Set([regionLeaseMs]));
    expect(cluster.statusOf(leader).lease?.expiresInMs ?? 0).toBeLessThanOrEqual(regionLeaseMs);
    expect(await cluster.outcomeOf(follower, setOperation("key", "value"))).toMatchObject({ kind: "committed" });
  }
  await expect(change(Number.NaN)).rejects.toMatchObject({ code: "invalid_argument" });
  cluster.crash(LEARNER);
  await expect(change(2_000)).rejects.toThrow(`does not hear ${LEARNER}`);
});

// Seeded random forced failovers after which the lost region, or all but one of its datacenters, stays down. The
// running replicas must converge without it.
import { createPrng, type DatacenterId, type Region } from "@kvorum/base";
import { nextRegionMove } from "@kvorum/replica";
import { expect, test } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const SEEDS = process.env.KVORUM_SEED === undefined ? [1, 2, 3, 4, 5, 6] : [Number(process.env.KVORUM_SEED)];
const SMALL_LOG = { logKeptBytesMax: 16_384, snapshotChunkBytes: 512, checkpointIntervalMsMin: 1_000 };

for (const seed of SEEDS) {
  test(`forced failover: those who live on agree while the lost region is dead, seed ${seed}`, async () => {
    const random = createPrng(seed, "region-stays-dead");
    const chance = (share: number): boolean => random.float() < share;
    const topology = chance(0.5) ? "deploy" : "three-continents";
    const cluster = new ReplicaCluster({ seed, topology, settings: chance(0.4) ? SMALL_LOG : {} });
    const [lost, heir, third] = cluster.topology.regions as [Place, Place, Place];
    await cluster.untilLeader();
    await write(cluster, random.integer(1, 40));
    if (chance(0.5)) {
      await movePrimary(cluster, heir.region);
      await movePrimary(cluster, lost.region);
    }

    const down = third.datacenters.filter(() => chance(0.3)).slice(0, 1);
    for (const id of down) {
      cluster.crash(id);
    }
    await write(cluster, random.integer(1, 30));
    await cluster.clock.advance(random.integer(0, 400));
    for (const id of lost.datacenters) {
      cluster.crash(id);
    }
    await cluster.clock.advance(random.integer(5_000, 30_000));
    const [claimant] = heir.datacenters.toSorted((a, b) => lastIndexOf(cluster, b) - lastIndexOf(cluster, a));
    const begin = { kind: "begin_epoch", voters: heir.datacenters, isPrimaryDown: true } as const;
    await cluster.control(claimant ?? "", begin);
    await write(cluster, random.integer(1, 100));

    const survivors = lost.datacenters.filter(() => chance(0.4)).slice(0, 1);
    for (const id of [...down, ...survivors]) {
      cluster.start(id);
    }
    await cluster.clock.advance(60_000);
    const running = [...lost.datacenters, ...heir.datacenters, ...third.datacenters].filter((id) => cluster.isUp(id));
    const states = running.map((id) => {
      const { epoch, appliedIndex, stateDigest, diverged } = cluster.statusOf(id);
      return [id, { epoch, appliedIndex, stateDigest, diverged }] as const;
    });
    const [, leaderState] = states.find(([id]) => id === cluster.leader) ?? [];
    expect(Object.fromEntries(states)).toEqual(Object.fromEntries(running.map((id) => [id, leaderState])));
    expect(cluster.fatal).toEqual([]);
  });
}

interface Place {
  readonly region: Region;
  readonly datacenters: readonly DatacenterId[];
}

const lastIndexOf = (cluster: ReplicaCluster, id: DatacenterId): number => cluster.statusOf(id).lastIndex;

async function write(cluster: ReplicaCluster, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const outcome = await cluster.outcomeOf(await cluster.untilLeader(), setOperation(`${i % 7}`, "x".repeat(200)));
    expect(outcome.kind).toBe("committed");
  }
}

/** A planned failover, as the command line makes it. */
async function movePrimary(cluster: ReplicaCluster, to: Region): Promise<void> {
  const members = cluster.topology.regions.flatMap(({ region, datacenters }) =>
    datacenters.map((datacenter) => ({ datacenter, region })),
  );
  for (;;) {
    const statuses = members.map((member) => ({ ...member, ...cluster.statusOf(member.datacenter) }));
    const move = nextRegionMove(to, members, statuses);
    if (move.kind === "done") {
      return;
    }
    if (move.kind === "ask") {
      await cluster.control(move.datacenter, move.request).catch(() => undefined);
    }
    await cluster.clock.advance(100);
  }
}

// A node's settings give addresses. The members, their regions and the voters come from the log, whatever the settings say.
import { mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import { topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const US = ["a", "b", "c"].map(parseDatacenterId);
const EU = parseDatacenterId("eu");
const ASIA = parseDatacenterId("asia");
const TWO_REGIONS = { "us-east4": US, "europe-west3": [EU] };
const THREE_REGIONS = { ...TWO_REGIONS, "asia-southeast1": [ASIA] };

test("members: the first entry names the voters and every member's region", async () => {
  const cluster = await startCluster(TWO_REGIONS);
  const leader = cluster.statusOf(await cluster.untilLeader());
  expect(leader).toMatchObject({ configurationIndex: 1, commitIndex: 2, members: membersIn(TWO_REGIONS) });
  expect(cluster.statusOf(EU).members).toEqual(membersIn(TWO_REGIONS));
});

test.for(US)("members: voter %s, restarted with settings that list only itself, does not lead", async (id) => {
  const cluster = await startCluster(TWO_REGIONS);
  cluster.crash(id);
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("key", "new"));
  await restartWith(cluster, id, { "us-east4": [id] });
  await cluster.clock.advance(10_000);
  expect(cluster.statusOf(id)).toMatchObject({ configuration: { voters: US }, leader: null });
  expect(cluster.statusOf(id).unknownMembers).toHaveLength(3);
  expect(await cluster.outcomeOf(id, getOperation("key", "strong"))).toMatchObject({ kind: "failed" });
  expect(await cluster.outcomeOf(id, setOperation("key", "lost"))).toMatchObject({ kind: "failed" });

  await restartWith(cluster, id, TWO_REGIONS);
  await expectServing(cluster, id, "new");
});

test("members: another primary region in every node's settings changes nothing", async () => {
  const cluster = await startCluster(TWO_REGIONS);
  for (const id of [EU, ...US]) {
    await restartWith(cluster, id, { "europe-west3": [EU], "us-east4": US });
  }
  await expectServing(cluster, EU, "old");
  expect(cluster.sim.statuses.map(({ primaryRegion }) => primaryRegion)).toEqual(Array(4).fill("us-east4"));
});

test("members: settings that merge two regions do not free the primary region from its lease", async () => {
  const cluster = await startCluster(THREE_REGIONS);
  for (const id of US) {
    await restartWith(cluster, id, { "us-east4": US, "europe-west3": [EU, ASIA] });
  }
  cluster.cutOff("us-east4");
  await cluster.clock.advance(15_000);
  const outcome = await cluster.outcomeOf(await cluster.untilLeader(), setOperation("key", "lost"));
  expect(outcome).toMatchObject({ kind: "failed", code: "region_fenced" });
});

test("removal: a forced failover does not wait for removed datacenters that the settings still list", async () => {
  const removed = ["eu-old", "eu-older"].map(parseDatacenterId);
  const cluster = await startCluster({ ...THREE_REGIONS, "europe-west3": [EU, ...removed] });
  await cluster.control(await cluster.untilLeader(), {
    kind: "change_configuration",
    voters: US,
    learners: [EU, ASIA],
  });
  await cluster.clock.advance(1_000);
  for (const id of [...US, ...removed]) {
    cluster.crash(id);
  }
  await cluster.control(EU, { kind: "begin_epoch", voters: [EU], isPrimaryDown: false });
  await cluster.outcomeOf(EU, setOperation("key", "new"));
  await expectServing(cluster, ASIA, "new");
});

test("removal: a former primary region that returns stops serving for good, keeps its data, and can be added again", async () => {
  const cluster = await startCluster(TWO_REGIONS);
  cluster.cutOff("us-east4");
  await cluster.outcomeOf(await cluster.untilLeader(), setOperation("key", "unshipped"));
  for (const id of US) {
    cluster.crash(id);
  }
  cluster.heal();
  await cluster.control(EU, { kind: "begin_epoch", voters: [EU], isPrimaryDown: true });
  await cluster.control(EU, { kind: "change_configuration", voters: [EU], learners: [] });
  await cluster.outcomeOf(EU, setOperation("key", "new"));
  await restartWith(cluster, EU, { "europe-west3": [EU] });

  for (const isCutOff of [false, true]) {
    for (const id of US) {
      cluster.crash(id);
      cluster.start(id);
    }
    if (isCutOff) {
      cluster.cutOff("us-east4");
    }
    await cluster.clock.advance(10_000);
    for (const id of US) {
      expect(cluster.statusOf(id)).toMatchObject({ removal: { datacenter: EU, epoch: 1 }, leader: null, epoch: 0 });
      expect(cluster.statusOf(id).appliedIndex).toBeGreaterThanOrEqual(3);
      for (const operation of [getOperation("key", "strong"), getOperation("key", "eventual"), setOperation("k", "")]) {
        expect(await cluster.outcomeOf(id, operation)).toMatchObject({ kind: "failed", code: "shutting_down" });
      }
    }
  }

  cluster.heal();
  for (const id of US) {
    void cluster.sim.datacenter(EU).learnAddress(cluster.sim.datacenter(id));
  }
  await cluster.control(EU, { kind: "change_configuration", voters: [EU], learners: US });
  for (const id of US) {
    await expectServing(cluster, id, "new");
  }
  expect(US.flatMap((id) => cluster.branchesOf(id))).not.toEqual([]);
});

test("removal: a node that reaches only other removed nodes stops serving with them", async () => {
  const cluster = await startCluster(THREE_REGIONS);
  for (const id of US) {
    cluster.crash(id);
  }
  await cluster.clock.advance(1_000);
  await cluster.control(EU, { kind: "begin_epoch", voters: [EU], isPrimaryDown: true });
  await cluster.control(EU, { kind: "change_configuration", voters: [EU], learners: [ASIA] });
  cluster.sim.network.change({ changes: [{ from: "c", to: "europe-west3", bothWays: true, partitioned: true }] });
  cluster.crash(ASIA);
  for (const id of US) {
    cluster.sim.datacenter(EU).forgetAddress(id);
    cluster.start(id);
  }
  await cluster.clock.advance(5_000);
  expect(await cluster.outcomeOf("c", getOperation("key", "eventual"))).toMatchObject({ code: "shutting_down" });
});

test("removal: a learner stops serving while the others still have its address, and serves once it is added again", async () => {
  const cluster = await startCluster(TWO_REGIONS);
  const leader = await cluster.untilLeader();
  await cluster.control(leader, { kind: "change_configuration", voters: US, learners: [] });
  await cluster.clock.advance(3_000);
  expect(await cluster.outcomeOf(EU, getOperation("key", "eventual"))).toMatchObject({ code: "shutting_down" });
  expect(cluster.eventsOf(EU).filter((event) => event.startsWith("not_a_member"))).toHaveLength(1);

  await cluster.control(leader, { kind: "change_configuration", voters: US, learners: [EU] });
  await expectServing(cluster, EU, "old");
});

test("removal: a primary region that removed the others stops when it meets the epoch that they began", async () => {
  const cluster = await startCluster(THREE_REGIONS);
  const leader = await cluster.untilLeader();
  cluster.cutOff("us-east4");
  await cluster.control(leader, { kind: "change_configuration", voters: US, learners: [] });
  for (const id of US) {
    cluster.sim.datacenter(id).forgetAddress(EU);
    cluster.sim.datacenter(id).forgetAddress(ASIA);
  }
  await cluster.control(EU, { kind: "begin_epoch", voters: [EU], isPrimaryDown: false });
  await cluster.outcomeOf(EU, setOperation("key", "new"));
  cluster.heal();
  await cluster.clock.advance(5_000);
  expect(await cluster.outcomeOf(leader, getOperation("key", "strong"))).toMatchObject({ code: "shutting_down" });
  // Refusing new requests is not enough: a serving leader also acknowledges writes in flight, and expires keys.
  expect(cluster.eventsOf(leader).findLast((event) => event.startsWith("serving_"))).toMatch(/^serving_ended/);
  await expectServing(cluster, ASIA, "new");
});

test("histories: a provisional cluster that stops without a leader has applied every write that it acknowledged", async () => {
  const cluster = await startCluster(TWO_REGIONS);
  cluster.cutOff("us-east4");
  for (const id of US) {
    cluster.wipe(id);
    cluster.start(id);
  }
  const leader = await cluster.untilLeader();
  expect(await cluster.outcomeOf(leader, setOperation("key", "early"))).toMatchObject({ kind: "committed" });
  const { commitIndex } = cluster.statusOf(leader);
  const follower = mustExist(
    US.find((id) => id !== leader && cluster.statusOf(id).lastIndex === commitIndex),
    "a follower that has the write",
  );
  expect(cluster.statusOf(follower).appliedIndex).toBeLessThan(commitIndex);
  cluster.crash(leader);
  cluster.heal();
  await cluster.clock.runUntil(() => cluster.statusOf(follower).diverged !== null, { withinMs: 5_000, what: "a stop" });
  expect(cluster.statusOf(follower).appliedIndex).toBe(commitIndex);
});

type Regions = Record<string, readonly string[]>;

function membersIn(regions: Regions) {
  return Object.entries(regions).flatMap(([region, names]) =>
    names.map((name) => ({ datacenter: parseDatacenterId(name), region: parseRegion(region) })),
  );
}

async function startCluster(regions: Regions) {
  const placed = Object.entries(regions).map(([region, datacenters]) => ({ region, datacenters: [...datacenters] }));
  const topology = topologyFrom({ name: "shop", primaryRegion: "us-east4", regions: placed });
  const cluster = new ReplicaCluster({ seed: 1, topology });
  await cluster.outcomeOf(await cluster.untilLeader(), setOperation("key", "old"));
  await cluster.untilCaughtUp();
  await cluster.clock.advance(3_000);
  return cluster;
}

/** The first region is the primary one. */
async function restartWith(cluster: ReplicaCluster, id: string, regions: Regions) {
  const members = membersIn(regions);
  const namesOf = (isVoter: boolean) =>
    members.filter(({ region }) => (region === members[0]?.region) === isVoter).map(({ datacenter }) => datacenter);
  const configuration = { voters: namesOf(true), outgoing: [], learners: namesOf(false) };
  cluster.crash(id);
  cluster.sim.datacenter(id).configure({ members, configuration, mayBootstrap: true });
  cluster.start(id);
  await cluster.clock.advance(5_000);
}

async function expectServing(cluster: ReplicaCluster, id: string, value: string) {
  await cluster.clock.advance(10_000);
  expect(cluster.fatal).toEqual([]);
  expect(cluster.statusOf(id).removal).toBeNull();
  for (const level of ["strong", "eventual"] as const) {
    expect(textOf(await cluster.outcomeOf(id, getOperation("key", level)))).toBe(value);
  }
}

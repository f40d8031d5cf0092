// What a client believes about the leader and the members of its cluster, as its router shows it.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import { RECHECK_MS } from "../limits.ts";
import { EVENTUAL_READ, pendingOf, readOutcomeFrom, STRONG_READ, WRITE } from "../testing/operations.ts";
import { ASIA, EUROPE, REFUSED, RouterHarness, US_A, US_B } from "../testing/router-harness.ts";

const TOKYO = parseDatacenterId("asia-northeast1-a");

test("leader: a cut-off node that names a former leader does not redirect writes, by an error or by a ping", async () => {
  const harness = await new RouterHarness().start();
  harness.cluster.at(ASIA).leaderBelieved = US_B;
  harness.reportFailure(harness.nearest, STRONG_READ, "no_leader", { leader: US_B });
  expect(harness.router.pick(WRITE)?.datacenter).toBe(US_A);
  await Promise.all([harness.nearest.ping(1_000), harness.pass(36)]);
  expect(harness.router.pick(WRITE)?.datacenter).toBe(US_A);
});

test.for([
  ["names another leader redirects them", EUROPE, EUROPE],
  ["names no leader changes nothing", null, US_B],
] as const)("leader: an error of the datacenter that gets the writes that %s", async ([, leader, expected]) => {
  const harness = new RouterHarness();
  harness.cluster.leader = US_B;
  await harness.start({}, { seeds: [`${US_A}:1`] });
  harness.reportFailure(harness.pickForWrite(), WRITE, "resource_exhausted", { leader });
  expect(harness.pickForWrite().datacenter).toBe(expected);
});

test("leader: a strong read through any datacenter identifies it, and shows that its failed path works again", async () => {
  const harness = await new RouterHarness().start();
  harness.reportFailure(harness.pickForWrite(), WRITE, "no_leader");
  for (const leader of [US_A, EUROPE]) {
    harness.router.reportSuccess(harness.nearest, STRONG_READ, readOutcomeFrom(leader, { strong: true }));
    expect(harness.pickForWrite().datacenter).toBe(leader);
  }
});

test("leader: a probe identifies it, although the datacenter that got the writes is silent", async () => {
  const harness = await new RouterHarness().start();
  harness.cluster.at(US_A).health = "paused";
  harness.cluster.leader = EUROPE;
  harness.router.reportLate(harness.pickForWrite(), pendingOf(WRITE));
  await harness.pass(100);
  expect(harness.pickForWrite().datacenter).toBe(EUROPE);
});

test("leader: it keeps the writes while its probe is late", async () => {
  const harness = await new RouterHarness().start();
  for (const place of harness.cluster.datacenters) {
    place.streamsStuck = true;
  }
  const leader = harness.pickForWrite();
  harness.router.reportLate(leader, pendingOf(WRITE));
  await harness.pass(750);
  expect([leader.health.leaderPath, harness.nearest.health.leaderPath]).toEqual(["unknown", "failed"]);
});

test("leader: when it fails, writes go to its region, also if that was not the primary at first", async () => {
  const harness = new RouterHarness();
  harness.cluster.join({ datacenter: "europe-west3-b", rttMs: 190 });
  await harness.start();
  harness.reportFailure(harness.pickForWrite(), WRITE, "resource_exhausted", { leader: EUROPE });
  harness.router.reportDown(harness.pickForWrite(), REFUSED);
  expect(harness.pickForWrite().datacenter).toBe("europe-west3-b");
});

test.for([
  ["a known leader needs no discovery", US_B, 0, ASIA],
  ["an unknown leader is discovered and measured", TOKYO, 1, TOKYO],
] as const)("members: %s", async ([, leader, discoveries, nearest]) => {
  const harness = await new RouterHarness().start();
  harness.cluster.join({ datacenter: TOKYO, rttMs: 10 });
  harness.cluster.leader = leader;
  harness.router.reportSuccess(harness.nearest, STRONG_READ, readOutcomeFrom(leader, { strong: true }));
  await harness.pass(3 * RECHECK_MS);
  expect(harness.count("discover")).toBe(discoveries);
  expect([harness.nearest.datacenter, harness.pickForWrite().datacenter]).toEqual([nearest, leader]);
});

/** Makes the router discover the cluster again at US_A, which responds after 320 ms. */
async function startDiscovery(harness: RouterHarness) {
  const asia = harness.nearest;
  harness.router.reportDown(asia, REFUSED);
  await harness.pass(300);
  expect(harness.calls("discover")).toEqual({ [US_A]: 1 });
  return asia;
}

test("members: a view updates the voters, and adds only new datacenters", async () => {
  const harness = await new RouterHarness().start();
  const { cluster } = harness;
  const usA = harness.router.pick(WRITE);
  const asia = await startDiscovery(harness);
  cluster.datacenters = cluster.datacenters.map((place) => ({
    ...place,
    region: parseRegion(place.datacenter === ASIA ? "us-east4" : "elsewhere"),
  }));
  cluster.join({ datacenter: TOKYO, rttMs: 100 });
  await harness.pass(20);
  expect([asia.voter, usA?.voter]).toEqual([true, false]);
  expect(harness.calls("ping")).toEqual({ [TOKYO]: 1 });
});

test("leader: the view of the datacenter that gets the writes redirects them", async () => {
  const harness = await new RouterHarness().start();
  await startDiscovery(harness);
  harness.cluster.leader = EUROPE;
  await harness.pass(20);
  expect(harness.pickForWrite().datacenter).toBe(EUROPE);
});

test.for([
  [
    "has another history",
    (harness: RouterHarness) => Object.assign(harness.cluster.at(US_A), { history: "00000000000b" }),
  ],
  ["arrives after the client was closed", (harness: RouterHarness) => harness.router.lifecycle.close()],
] as const)("members: a view that %s is ignored", async ([, change]) => {
  const harness = await new RouterHarness().start();
  await startDiscovery(harness);
  harness.cluster.join({ datacenter: TOKYO, rttMs: 10 });
  change(harness);
  await harness.pass(100);
  expect(harness.calls("ping")).not.toHaveProperty(TOKYO);
});

test.for([
  ["a client that knows no leader takes it from a view", null, EUROPE],
  ["a client that knows a leader keeps that leader's region", US_B, US_A],
] as const)("primary region: %s", async ([, leader, expected]) => {
  const harness = new RouterHarness();
  harness.cluster.leader = leader;
  await harness.start({ [US_B]: { status: "down", error: REFUSED } });
  harness.cluster.kill(US_B);
  await startDiscovery(harness);
  harness.cluster.primaryRegion = parseRegion("europe-west3");
  await harness.pass(20);
  expect(harness.pickForWrite().datacenter).toBe(expected);
});

test("addresses: the responding seed keeps its connection, and a named address replaces the advertised one", async () => {
  const harness = new RouterHarness();
  for (const place of harness.cluster.datacenters) {
    place.addressAnnounced = "inside:1";
  }
  await harness.open({ addresses: new Map([[US_A, `${US_A}:1`]]) });
  expect([harness.nearest.datacenter, harness.pickForWrite().datacenter]).toEqual([ASIA, US_A]);
});

test.for([US_A, US_B])("place: of two equally near datacenters, the seed %s is used", async (seed) => {
  const down = { status: "down", error: REFUSED } as const;
  const harness = await new RouterHarness().start({ [ASIA]: down, [EUROPE]: down }, { seeds: [`${seed}:1`] });
  expect(harness.nearest.datacenter).toBe(seed);
});

test.for([
  ["without a region is in that of its seed", { emulatesWan: true, clientRegion: null }, [US_A, US_B]],
  [
    "that names a region ranks by latency",
    { emulatesWan: true, clientRegion: parseRegion("us-east4") },
    [ASIA, EUROPE],
  ],
  ["on a real WAN ranks by latency", { emulatesWan: false, clientRegion: null }, [ASIA, EUROPE]],
] as const)("place: a client %s", async ([, { emulatesWan, clientRegion }, [first, second]]) => {
  const harness = new RouterHarness();
  harness.cluster.emulatesWan = emulatesWan;
  const { router, nearest } = await harness.start({}, { seeds: [`${US_A}:1`], clientRegion });
  router.reportDown(nearest, REFUSED);
  expect([nearest.datacenter, router.pick(EVENTUAL_READ)?.datacenter]).toEqual([first, second]);
});

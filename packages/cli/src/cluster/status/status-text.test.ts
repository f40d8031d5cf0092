import { mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { ClusterStatus, DatacenterStatus, Situation } from "@kvorum/cluster";
import { nodeStatus } from "@kvorum/cluster/testing/node-status";
import type { RpoExposure } from "@kvorum/protocol";
import { findPreset, type LinkChange } from "@kvorum/wan";
import { expect, test } from "vitest";
import { createPaint } from "../../output/paint.ts";
import { formatStatus } from "./status-text.ts";

function datacenter(region: string, given: Partial<DatacenterStatus> = {}): DatacenterStatus {
  const place = { datacenter: parseDatacenterId(`${region}-a`), region: parseRegion(region) };
  return { ...place, pid: 1, process: "running", node: nodeStatus(place), lagEntries: 0, learner: false, ...given };
}

function situationWith(given: Partial<ClusterStatus>, changes: readonly LinkChange[] = []): Situation {
  const topology = mustExist(findPreset("deploy"), "the preset");
  return { topology, status: statusWith(given), changes, needsPrimaryDown: false, startCommand: null, clusterFlag: "" };
}

function statusWith(given: Partial<ClusterStatus>): ClusterStatus {
  return {
    leader: parseDatacenterId("us-east4-a"),
    term: 2,
    epoch: 0,
    primaryRegion: parseRegion("us-east4"),
    configuration: { voters: [], outgoing: [], learners: [] },
    rpoExposure: [],
    datacenters: [datacenter("us-east4"), datacenter("asia-southeast1"), datacenter("europe-west3")],
    ...given,
  };
}

function exposure(region: string, given: Partial<RpoExposure>): RpoExposure {
  return { region: parseRegion(region), entries: 0, bytes: 0, ageMs: 0, ...given };
}

test("formatStatus: shows what is not yet durable in each other region", () => {
  const text = formatStatus(
    situationWith({ rpoExposure: [exposure("asia-southeast1", { entries: 1, bytes: 1_240, ageMs: 12.34 })] }),
    createPaint(false),
  );
  expect(text).toContain(
    "replication: asia-southeast1 has not confirmed 1 entry (1.2 kB, oldest 12.3 ms) · europe-west3 has not reported\n",
  );
});

test("formatStatus: a region that has everything, and one that was cut off for long", () => {
  const rpoExposure = [
    exposure("asia-southeast1", {}),
    exposure("europe-west3", { entries: 70_000, bytes: 14_000_000, ageMs: null }),
  ];
  expect(formatStatus(situationWith({ rpoExposure }), createPaint(false))).toContain(
    "asia-southeast1 has every commit · europe-west3 has not confirmed 70000 entries (14.0 MB, age unknown)\n",
  );
});

test("formatStatus: says that all regions have every commit only if each has confirmed it", () => {
  const textWith = (...regions: readonly string[]): string =>
    formatStatus(situationWith({ rpoExposure: regions.map((region) => exposure(region, {})) }), createPaint(false));
  expect(textWith("asia-southeast1", "europe-west3")).toContain(
    "replication: every commit is on disk in all regions\n",
  );
  expect(textWith("asia-southeast1")).not.toContain("all regions");
});

test("formatStatus: a single-region cluster lists no other regions", () => {
  const text = formatStatus(situationWith({ datacenters: [datacenter("us-east4")] }), createPaint(false));
  expect(text).not.toContain("replication:");
});

test("formatStatus: names a region's deliberate delay once", () => {
  const node = nodeStatus({ region: parseRegion("europe-west3"), replicationDelayMs: 2_000 });
  const late = datacenter("europe-west3", { node });
  const text = formatStatus(situationWith({ datacenters: [late, late] }), createPaint(false));
  expect(text.match(/.*on purpose.*/g)).toEqual(["Frankfurt applies writes 2 s late, on purpose."]);
});

test("formatStatus: shows lag in entries and in unapplied bytes", () => {
  const behind = datacenter("europe-west3", { lagEntries: 3, node: nodeStatus({ lagBytes: 2_500 }) });
  expect(formatStatus(situationWith({ datacenters: [behind] }), createPaint(false))).toContain("3 entries, 2.5 kB");
});

test("formatStatus: a partitioned region is labelled as cut off, not as unknown", () => {
  const far = datacenter("asia-southeast1");
  const away = { ...far, node: nodeStatus({ freshnessAgeMs: null }) };
  const cut = { from: "asia-southeast1", to: null, bothWays: true, partitioned: true };
  const text = formatStatus(
    situationWith({ datacenters: [datacenter("us-east4"), away, datacenter("europe-west3")] }, [cut]),
    createPaint(false),
  );
  expect(text).toContain("replication: asia-southeast1 is cut off");
  expect(text).toContain("asia-southeast1 is cut off (kvorum fault heal)\n");
  expect(text).toMatch(/asia-southeast1-a .* cut off/);
});

test("formatStatus: a pending configuration change names both sets of voters", () => {
  const configuration = { voters: [parseDatacenterId("dc-b")], outgoing: [parseDatacenterId("dc-a")], learners: [] };
  expect(formatStatus(situationWith({ configuration }), createPaint(false))).toContain(
    "membership change in progress: voters dc-a become dc-b\n",
  );
});

test("formatStatus: a silent datacenter is called a learner only while the configuration has it", () => {
  const silent = datacenter("europe-west3", { node: null, learner: true });
  const textWith = (learners: ClusterStatus["configuration"]["learners"]): string => {
    const configuration = { voters: [parseDatacenterId("us-east4-a")], outgoing: [], learners };
    const datacenters = [datacenter("us-east4"), silent];
    return formatStatus(situationWith({ configuration, datacenters }), createPaint(false));
  };
  expect(textWith([silent.datacenter])).toMatch(/europe-west3-a +learner silent/);
  expect(textWith([])).toMatch(/europe-west3-a +not a member, silent/);
});

test("formatStatus: a node's problem is followed by its remedy", () => {
  const full = datacenter("us-east4", { node: nodeStatus({ isDiskFull: true }) });
  expect(formatStatus(situationWith({ datacenters: [full] }), createPaint(false))).toContain(
    "dc-a: its disk is full\n  delete data, enlarge the disk",
  );
});

test("formatStatus: two leaders are a failure", () => {
  const datacenters = ["us-east4", "europe-west3"].map((region, epoch) =>
    datacenter(region, { node: nodeStatus({ role: "leader", epoch }) }),
  );
  expect(formatStatus(situationWith({ datacenters }), createPaint(false))).toMatch(
    /^✗ 2 leaders: us-east4-a, europe-west3-a.*stop the earlier epoch's region/s,
  );
});

test("formatStatus: without a leader, no datacenter is shown as 0 entries behind", () => {
  expect(formatStatus(situationWith({ leader: null }), createPaint(false))).toMatch(
    /us-east4-a +follower( +10){3} +unknown/,
  );
});

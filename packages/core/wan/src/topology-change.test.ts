import { mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import { createTopology } from "./parse-topology.ts";
import { findPreset } from "./presets.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";
import { resumeTopology, withDatacenter, withoutDatacenter } from "./topology-change.ts";

const deploy = mustExist(findPreset("deploy"), "the preset");
const usEast = parseRegion("us-east4");
const tokyo = parseRegion("asia-east2");

test("withDatacenter: appends to its region, and is idempotent", () => {
  const datacenter = parseDatacenterId("us-east4-d");
  const grown = withDatacenter(deploy, { datacenter, region: usEast });
  expect(grown.regions[0]?.datacenters.at(-1)).toBe(datacenter);
  expect(withDatacenter(grown, { datacenter, region: usEast })).toBe(grown);
});

test("withDatacenter: a client-only region becomes a region with a datacenter", () => {
  const grown = withDatacenter(deploy, { datacenter: parseDatacenterId("asia-east2-a"), region: tokyo });
  expect(grown.regions.at(-1)).toEqual({ region: tokyo, datacenters: ["asia-east2-a"] });
  expect(clientRegionsOf(grown).filter((region) => region === tokyo)).toEqual([tokyo]);
});

test("withDatacenter: rejects a region with no known round-trip time, and a name in two regions", () => {
  const nowhere = { datacenter: parseDatacenterId("moon-a"), region: parseRegion("moon") };
  expect(() => withDatacenter(deploy, nowhere)).toThrow(/no rttMs between/);
  const elsewhere = { datacenter: parseDatacenterId("us-east4-a"), region: tokyo };
  expect(() => withDatacenter(deploy, elsewhere)).toThrow(/is a datacenter of us-east4/);
});

test("withoutDatacenter: a region that loses its last datacenter becomes a client-only region", () => {
  const alone = withDatacenter(deploy, { datacenter: parseDatacenterId("asia-east2-a"), region: tokyo });
  const shrunk = withoutDatacenter(alone, parseDatacenterId("asia-east2-a"));
  expect(datacentersOf(shrunk)).toEqual(datacentersOf(deploy));
  expect(shrunk.clientRegions).toContain(tokyo);
});

test("withoutDatacenter: another region becomes primary when the primary loses its last datacenter", () => {
  const shrunk = ["us-east4-a", "us-east4-b", "us-east4-c"].reduce(
    (topology, name) => withoutDatacenter(topology, parseDatacenterId(name)),
    deploy,
  );
  expect(shrunk.primaryRegion).toBe("europe-west3");
});

const near = { region: "us-east-1", datacenters: ["a"] };
const far = { region: "ap-south-1", datacenters: ["b", "c"] };

function twoRegions(edit: object = {}): Topology {
  return createTopology({ name: "two", primaryRegion: near.region, regions: [near, far], ...edit }, { source: "test" });
}

test("a region keeps its delay when it gains or loses a datacenter", () => {
  const late = twoRegions({ regions: [near, { ...far, replicationDelayMs: 5 }] });
  const datacenter = parseDatacenterId("d");
  expect(withoutDatacenter(withDatacenter(late, { datacenter, region: parseRegion(far.region) }), datacenter)).toEqual(
    late,
  );
});

test.each([
  { links: [{ a: near.region, b: far.region, rttMs: 900 }] },
  { profile: { serviceTimeMs: 7 } },
  { intraRegionRttMs: 9 },
  { clientRegions: ["sa-east-1"] },
  { regions: [near, { ...far, replicationDelayMs: 5 }] },
])("resumeTopology: applies and reverts %j", (edit) => {
  const [plain, edited] = [twoRegions(), twoRegions(edit)];
  expect(resumeTopology({ earlier: plain, given: edited })).toEqual({ topology: edited, ignored: [] });
  expect(resumeTopology({ earlier: edited, given: plain })).toEqual({ topology: plain, ignored: [] });
});

test("resumeTopology: keeps the members and the primary region, and says so", () => {
  const earlier = withoutDatacenter(twoRegions(), parseDatacenterId("c"));
  const link = { a: "a", b: "b", rttMs: 900 };
  const given = twoRegions({ primaryRegion: far.region, links: [link, { ...link, b: "c" }] });
  expect(resumeTopology({ earlier, given })).toEqual({
    topology: { ...earlier, links: [link] },
    ignored: [
      expect.stringContaining("has a in us-east-1; b in ap-south-1"),
      expect.stringContaining("failover --to ap-south-1"),
    ],
  });
});

test("resumeTopology: keeps the earlier links if the given ones lack a region, and says so", () => {
  const links = [{ a: near.region, b: "office", rttMs: 5 }];
  const earlier = twoRegions({ regions: [near, { ...far, region: "office" }], links });
  const { topology, ignored } = resumeTopology({ earlier, given: twoRegions() });
  expect(topology).toEqual(earlier);
  expect(ignored.at(-1)).toContain("keeps its earlier round trips");
});

import { expect, test } from "vitest";
import { createLatencyMatrix } from "./latency-matrix.ts";
import { linksOf } from "./link-effect.ts";
import { createTopology } from "./parse-topology.ts";
import { PRESET_NAMES, type TopologyInput } from "./preset-files.ts";
import { findPreset } from "./presets.ts";
import type { Topology } from "./topology.ts";

function topologyWith(parts: Partial<TopologyInput>): Topology {
  const base = {
    name: "two-regions",
    primaryRegion: "us-east4",
    regions: [
      { region: "us-east4", datacenters: ["us-east4-a", "us-east4-b"] },
      { region: "europe-west3", datacenters: ["europe-west3-a"] },
    ],
  };
  return createTopology({ ...base, ...parts }, { source: "test" });
}

test("link settings: every link of every preset has them", () => {
  for (const name of PRESET_NAMES) {
    const topology = findPreset(name);
    expect(topology).toBeDefined();
    for (const { from, to } of topology === undefined ? [] : linksOf(topology)) {
      expect(createLatencyMatrix(topology as Topology).settings(from, to).rttMs).toBeGreaterThan(0);
    }
  }
});

test("link settings: the RTT is intraRegionRttMs within a region, and the measured value between regions", () => {
  const { settings } = createLatencyMatrix(topologyWith({}));
  expect(settings("us-east4-a", "us-east4-b")).toMatchObject({ rttMs: 1, withinRegion: true });
  expect(settings("us-east4", "us-east4-a")).toMatchObject({ rttMs: 1, withinRegion: true });
  expect(settings("us-east4-a", "europe-west3-a")).toMatchObject({ rttMs: 87.8, withinRegion: false, lossPercent: 0 });
  expect(settings("europe-west4", "europe-west3-a").rttMs).toBe(9.7);
});

test("link settings: the most specific override of a setting wins, and the others fill in", () => {
  const { settings } = createLatencyMatrix(
    topologyWith({
      links: [
        { a: "europe-west3", b: "us-east4", rttMs: 90, lossPercent: 1 },
        { a: "us-east4-a", b: "europe-west3", rttMs: 91 },
        { a: "us-east4-a", b: "europe-west3-a", bandwidthBytesPerSecond: 10_000 },
        { a: "us-east4", b: "us-east4", rttMs: 2 },
      ],
    }),
  );
  expect(settings("us-east4-b", "europe-west3-a")).toMatchObject({ rttMs: 90, lossPercent: 1 });
  expect(settings("europe-west3-a", "us-east4-a")).toMatchObject({
    rttMs: 91,
    lossPercent: 1,
    bandwidthBytesPerSecond: 10_000,
  });
  expect(settings("us-east4-a", "us-east4-b").rttMs).toBe(2);
});

test("link settings: bandwidth is one stream window per round trip", () => {
  const { settings } = createLatencyMatrix(topologyWith({ profile: { streamWindowBytes: 1_000_000 } }));
  expect(settings("us-east4-a", "europe-west3-a").bandwidthBytesPerSecond).toBeCloseTo(1_000_000 / 0.0878, 3);
});

test("link settings: an unknown place is rejected by name", () => {
  const { settings } = createLatencyMatrix(topologyWith({}));
  expect(() => settings("us-east4-a", "atlantis")).toThrow(/no region or datacenter "atlantis"/);
});

test("link settings: jitter is the profile's between regions, and at most a tenth of the delay inside one", () => {
  const matrix = createLatencyMatrix(topologyWith({ profile: { jitterMs: 100 } }));
  expect(matrix.settings("us-east4-a", "europe-west3-a").jitterMs).toBe(100);
  expect(matrix.settings("us-east4-a", "us-east4-b").jitterMs).toBe(0.05);
});

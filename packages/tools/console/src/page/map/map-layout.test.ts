import { layOutMap } from "@kvorum/drawing";
import { createTopology, mustFindPreset, PRESET_NAMES, type Topology, topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";
import { roundTripsMsOf } from "../../protocol/round-trips.ts";
import { drawnLinksOf } from "./drawn-links.ts";
import { layoutMap, type MapLayout, mapHeightMin } from "./map-layout.ts";
import type { PlacedRegion } from "./placed-regions.ts";

const SIZES = [
  { width: 362, height: 256 },
  { width: 520, height: 330 },
  { width: 940, height: 440 },
  { width: 1_500, height: 600 },
];
/** Height of a region's label below its circle. */
const NAME_HEIGHT = 30;
const NAME_WIDTH = 80;

const NEIGHBOURS = createTopology(
  {
    name: "neighbours",
    primaryRegion: "europe-west2",
    regions: [
      { region: "europe-west2", datacenters: ["a", "b", "c"] },
      { region: "europe-west3", datacenters: ["d"] },
      { region: "europe-west4", datacenters: ["e"] },
    ],
  },
  { source: "test" },
);

const TWELVE = topologyFrom(
  "Virginia,Oregon,São Paulo,London,Paris,Frankfurt,Stockholm,Johannesburg,Mumbai,Singapore,Tokyo,Sydney",
);
const EUROPE = topologyFrom(
  "Frankfurt,London,Paris,Madrid,Milan,Zurich,Warsaw,Stockholm,Belgium,Netherlands,Berlin,Sydney",
);

const cases = [...PRESET_NAMES.map(mustFindPreset), NEIGHBOURS, TWELVE, EUROPE].flatMap((topology) =>
  SIZES.map(({ width, height }) => {
    const size = { width, height: Math.max(height, mapHeightMin(topology, width)) };
    return { name: topology.name, width, topology, size };
  }),
);

function served(layout: MapLayout): readonly PlacedRegion[] {
  return layout.regions.filter(({ datacenters }) => datacenters.length > 0);
}

test.each(cases)("layoutMap: $name on $width px: every region with its name is inside", ({ topology, size }) => {
  for (const { region, x, y, radius } of served(layoutMap(topology, size))) {
    expect(x - radius, region).toBeGreaterThanOrEqual(0);
    expect(x + radius, region).toBeLessThanOrEqual(size.width);
    expect(y - radius, region).toBeGreaterThanOrEqual(0);
    expect(y + radius + NAME_HEIGHT, region).toBeLessThanOrEqual(size.height);
  }
});

test.each(cases)("layoutMap: $name on $width px: no region covers another", ({ topology, size }) => {
  const regions = served(layoutMap(topology, size));
  for (const [i, a] of regions.entries()) {
    for (const b of regions.slice(i + 1)) {
      const [upper, lower] = a.y < b.y ? [a, b] : [b, a];
      const isBelow = lower.y - lower.radius >= upper.y + upper.radius + NAME_HEIGHT;
      expect(isBelow || Math.abs(a.x - b.x) >= NAME_WIDTH, `${a.region} ${b.region}`).toBe(true);
    }
  }
});

function linkFrom(topology: Topology, a: string, b: string): readonly { readonly x: number; readonly y: number }[] {
  const layout = layoutMap(topology, { width: 940, height: 440 });
  const link = layout.links.find((one) => one.a.region === a && one.b.region === b);
  return Array.from({ length: 21 }, (_, i) => link?.arc.pointAt(i / 20) ?? { x: 0, y: 0 });
}

test("layoutMap: the link from Virginia to Singapore avoids Frankfurt", () => {
  const topology = mustFindPreset("deploy");
  const frankfurt = layoutMap(topology, { width: 940, height: 440 }).regions.find(({ name }) => name === "Frankfurt");
  const distances = linkFrom(topology, "us-east4", "asia-southeast1").map(({ x, y }) =>
    Math.hypot(x - (frankfurt?.x ?? 0), y - (frankfurt?.y ?? 0)),
  );
  expect(Math.min(...distances)).toBeGreaterThan((frankfurt?.radius ?? 0) + NAME_HEIGHT);
});

function labelsOf(topology: Topology, layout: MapLayout) {
  const network = {
    topology,
    roundTripsMs: roundTripsMsOf(topology),
    primaryRegion: topology.primaryRegion,
    links: [],
  };
  return drawnLinksOf(layout, network).flatMap(({ label, ...link }) => (label === null ? [] : { ...link, label }));
}

/** Half of the minimum size of a link's label. */
const LABEL_HALF = 12;

test.each(cases)(
  "drawnLinksOf: $name on $width px: a label is on its link, and covers no region",
  ({ topology, size }) => {
    const layout = layoutMap(topology, size);
    for (const { a, b, arc, label } of labelsOf(topology, layout)) {
      const points = Array.from({ length: 1_001 }, (_, i) => arc.pointAt(i / 1_000));
      expect(Math.min(...points.map(({ x, y }) => Math.hypot(label.x - x, label.y - y)))).toBeLessThan(1);
      for (const { x, y, radius, name } of layout.regions) {
        const [dx, dy] = [Math.abs(label.x - x) - LABEL_HALF, Math.abs(label.y - y) - LABEL_HALF];
        expect(Math.hypot(Math.max(0, dx), Math.max(0, dy)), `${a.name} – ${b.name} on ${name}`).toBeGreaterThan(
          radius - 1,
        );
      }
    }
  },
);

test("drawnLinksOf: of twelve regions' links, only the primary region's and those that a fault names", () => {
  const cut = { from: "asia-northeast1", bothWays: true, partitioned: true };
  const links = [
    { ...cut, to: "asia-south1" },
    { ...cut, to: null },
  ];
  const network = { topology: TWELVE, roundTripsMs: {}, primaryRegion: "europe-west3", links };
  const drawn = drawnLinksOf(layoutMap(TWELVE, { width: 940, height: 440 }), network);
  const others = drawn.filter(({ a, b }) => a.name !== "Frankfurt" && b.name !== "Frankfurt");
  expect(drawn).toHaveLength(12);
  expect(others).toMatchObject([{ a: { name: "Mumbai" }, b: { name: "Tokyo" }, text: "cut" }]);
});

test.each(cases)("layoutMap: $name on $width px: names of client regions overlap nothing", ({ topology, size }) => {
  const layout = layoutMap(topology, size, topology.clientRegions);
  const { clientRegions, regions } = layout;
  const links = labelsOf(topology, layout);
  const labels = clientRegions.flatMap(({ label }) => (label === null ? [] : { ...label, radius: 11 }));
  expect(labels.length).toBeGreaterThanOrEqual(size.width < 900 ? 0 : clientRegions.length - 1);
  for (const [i, one] of labels.entries()) {
    for (const other of [...regions, ...labels.slice(i + 1), ...links.map(({ label }) => ({ ...label, radius: 8 }))]) {
      expect(Math.hypot(one.x - other.x, one.y - other.y)).toBeGreaterThan(other.radius + one.radius);
    }
  }
});

test.each(cases)(
  "layoutMap: $name on $width px: every marker is in view, at its place on the land",
  ({ topology, size }) => {
    const { clientRegions, regions, view } = layoutMap(topology, size, topology.clientRegions);
    for (const { region, marker } of [...regions, ...clientRegions]) {
      const onLand = {
        x: expect.closeTo((marker.x - view.x) / view.scale),
        y: expect.closeTo((marker.y - view.y) / view.scale),
      };
      expect(layOutMap([region]).regions.get(region), region).toEqual(onLand);
      expect(Math.min(marker.x, marker.y, size.width - marker.x, size.height - marker.y), region).toBeGreaterThan(0);
    }
  },
);

test("layoutMap: a client region is drawn only while in use, and no city is named twice", () => {
  const regions = [{ region: "eu-west-2", datacenters: ["a"] }];
  const clientRegions = ["europe-west2", "asia-northeast1"];
  const topology = createTopology(
    { name: "london", primaryRegion: "eu-west-2", regions, clientRegions },
    { source: "test" },
  );
  const namesWith = (inUse: readonly string[]) =>
    layoutMap(topology, { width: 940, height: 440 }, inUse).clientRegions.map(({ name, isDrawn }) => [name, isDrawn]);
  expect(namesWith([])).toEqual([["Tokyo", false]]);
  expect(namesWith(clientRegions)).toEqual([
    ["europe-west2", true],
    ["Tokyo", true],
  ]);
});

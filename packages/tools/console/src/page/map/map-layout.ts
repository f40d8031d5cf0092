// Pixel positions on the map: the visible part of the world, and each region's datacenters in a ring around its clients.

import {
  type Arc,
  arcBetween,
  type Box,
  layOutMap,
  type Point,
  ringAround,
  type Size,
  spreadApart,
} from "@kvorum/drawing";
import type { Topology } from "@kvorum/wan";
import { distinctNameOf, isSecondInPlace } from "../../protocol/region-names.ts";
import { type ClientRegion, type PlacedRegion, placeClientRegions } from "./placed-regions.ts";

/** Between two regions with datacenters. */
export interface PlacedLink {
  readonly a: PlacedRegion;
  readonly b: PlacedRegion;
  readonly arc: Arc;
}

export interface MapLayout extends Size {
  /** With datacenters. */
  readonly regions: readonly PlacedRegion[];
  readonly clientRegions: readonly ClientRegion[];
  /** Between every two regions. */
  readonly links: readonly PlacedLink[];
  /** What the regions and their names cover. */
  readonly taken: readonly Box[];
  readonly dimensions: Dimensions;
  /** Transform from world units to pixels: scale, then translate. */
  readonly view: { readonly scale: number; readonly x: number; readonly y: number };
}

/** The sizes of a region's parts, in pixels. */
export interface Dimensions {
  /** The diameter of a datacenter's mark. */
  readonly mark: number;
  /** The radius of the ring of datacenters around a region's clients, unless they need more. */
  readonly ring: number;
  /** The font size of a region's name. */
  readonly font: number;
  /** Space for a region's name and lag below its circle. */
  readonly label: Size;
}

const NORMAL: Dimensions = { mark: 28, ring: 21, font: 14.4, label: { width: 108, height: 42 } };
/** The marks are as small as a touch target may be. */
const COMPACT: Dimensions = { mark: 24, ring: 14, font: 12, label: { width: 84, height: 33 } };
/** Regions have their normal size if the map has space for this many times their number. */
const NORMAL_SPACE_FACTOR = 2;
/** A map of one region still shows where in the world it is: the world is 720 units wide. */
const UNITS_SHOWN_MIN = 240;
/** Around a datacenter's mark. */
const MARK_GAP = 3;
const GAP = 8;

/** The height at which a map of that width has space for every region. */
export function mapHeightMin(topology: Topology, width: number): number {
  const cell = cellOf(topology, COMPACT);
  const columns = Math.max(1, Math.floor(width / cell.width));
  return Math.ceil(Math.ceil(topology.regions.length / columns) * cell.height);
}

/** Every drawn region's marker is in view and at its place. Names and rings of datacenters move aside where they would overlap. */
export function layoutMap(topology: Topology, size: Size, clientRegionsInUse: readonly string[] = []): MapLayout {
  const dimensions = dimensionsOf(topology, size);
  const circles = topology.regions.map(({ datacenters }) => circleOf(datacenters.length, dimensions));
  const places = layOutMap([...topology.regions.map(({ region }) => region), ...topology.clientRegions]).regions;
  const worldSpots = topology.regions.map(({ region }) => places.get(region) ?? { x: 0, y: 0 });
  const inView = [...worldSpots, ...clientRegionsInUse.flatMap((region) => places.get(region) ?? [])];
  const view = viewOf(inView, size, { radius: Math.max(...circles), labelHeight: dimensions.label.height });
  const inPixels = ({ x, y }: Point): Point => ({ x: x * view.scale + view.x, y: y * view.scale + view.y });
  // The label moves the centre of a region's space below its circle's.
  const offset = (dimensions.label.height - GAP) / 2;
  const spaces = worldSpots
    .map(inPixels)
    .map(({ x, y }, i) => ({ x, y: y + offset, ...spaceOf(circles[i] ?? 0, dimensions) }));
  const spots = spreadApart(spaces, size).map(({ x, y }) => ({ x, y: y - offset }));
  const regions = topology.regions.map(({ region, datacenters }, i): PlacedRegion => {
    const spot = spots[i] ?? { x: 0, y: 0 };
    const around = ringAround(spot, { count: datacenters.length, radius: ringOf(datacenters.length, dimensions) });
    return {
      ...spot,
      marker: inPixels(worldSpots[i] ?? spot),
      region,
      name: distinctNameOf(topology, region),
      radius: circles[i] ?? 0,
      datacenters: datacenters.map((datacenter, position) => ({
        ...(around[position] ?? spot),
        datacenter,
        letter: datacenter.startsWith(`${region}-`) ? datacenter.slice(region.length + 1) : String(position + 1),
      })),
    };
  });
  const regionBoxes = regions.flatMap((region) => boxesOfRegion(region, dimensions));
  const clients = topology.clientRegions.flatMap((region) => {
    const isDrawn = clientRegionsInUse.includes(region);
    const isSecond = isSecondInPlace(topology, region);
    const marker = inPixels(places.get(region) ?? { x: 0, y: 0 });
    return isSecond && !isDrawn ? [] : { region, name: distinctNameOf(topology, region), marker, isDrawn };
  });
  const clientRegions = placeClientRegions(clients, { taken: regionBoxes, size });
  const taken = [...regionBoxes, ...clientRegions.flatMap(({ label }) => label ?? [])];
  return { ...size, regions, clientRegions, links: linksBetween(regions, dimensions, size), taken, dimensions, view };
}

/** Its circle and its name. */
function boxesOfRegion({ x, y, radius }: PlacedRegion, { label }: Dimensions): readonly Box[] {
  return [
    { x, y, width: 2 * radius, height: 2 * radius },
    { x, y: y + radius + label.height / 2, ...label },
  ];
}

/** The radius of the ring of datacenters around a region's clients. */
function ringOf(datacenters: number, { mark, ring }: Dimensions): number {
  const width = mark + MARK_GAP;
  return datacenters === 1 ? width / 4 : Math.max(ring, width / (2 * Math.sin(Math.PI / datacenters)));
}

/** The radius of the circle around a region's datacenters. */
function circleOf(datacenters: number, dimensions: Dimensions): number {
  return ringOf(datacenters, dimensions) + (dimensions.mark + MARK_GAP) / 2;
}

/** The space that a region needs, with its label. */
function spaceOf(radius: number, { label }: Dimensions): Size {
  return { width: Math.max(2 * radius, label.width), height: GAP + 2 * radius + label.height };
}

/** The space that the largest region needs. */
function cellOf({ regions }: Topology, dimensions: Dimensions): Size {
  return spaceOf(circleOf(Math.max(...regions.map(({ datacenters }) => datacenters.length)), dimensions), dimensions);
}

function dimensionsOf(topology: Topology, { width, height }: Size): Dimensions {
  const cell = cellOf(topology, NORMAL);
  const cells = Math.floor(width / cell.width) * Math.floor(height / cell.height);
  return cells >= NORMAL_SPACE_FACTOR * topology.regions.length ? NORMAL : COMPACT;
}

/** The closest zoom that contains every region and its label. */
function viewOf(
  spots: readonly Point[],
  { width, height }: Size,
  { radius, labelHeight }: Readonly<Record<"radius" | "labelHeight", number>>,
): MapLayout["view"] {
  const xs = spots.map(({ x }) => x);
  const ys = spots.map(({ y }) => y);
  const left = Math.min(...xs);
  const right = Math.max(...xs);
  const top = Math.min(...ys);
  const bottom = Math.max(...ys);
  const space = { x: width - 2 * radius, y: height - 2 * radius - labelHeight };
  const scale = Math.min(
    space.x / Math.max(1, right - left),
    Math.max(space.y, height / 3) / Math.max(1, bottom - top),
    width / UNITS_SHOWN_MIN,
  );
  return {
    scale,
    x: width / 2 - ((left + right) / 2) * scale,
    y: (height - labelHeight) / 2 - ((top + bottom) / 2) * scale,
  };
}

/** Candidate curvatures: slightly up, slightly down, then stronger. */
const BENDS = [1 / 12, -1 / 12, 1 / 6, -1 / 6, -1 / 4];

/** Each link takes the first curve that stays inside the map and avoids all other regions and their names, or else the best one. */
function linksBetween(
  regions: readonly PlacedRegion[],
  { label }: Dimensions,
  { height }: Size,
): readonly PlacedLink[] {
  const freePxOf = (arc: Arc, others: readonly PlacedRegion[]): number => {
    const free = others.map(({ x, y, radius }) => distanceTo(arc, { x, y: y + label.height / 2 }) - radius);
    const { y } = arc.pointAt(0.5);
    return Math.min(...free, y, height - y) - label.height / 2;
  };
  return regions.flatMap((a, i) =>
    regions.slice(i + 1).map((b) => {
      const others = regions.filter((region) => region !== a && region !== b);
      const ways = BENDS.map((bend) => arcBetween(a, b, bend)).map((arc) => ({ arc, freePx: freePxOf(arc, others) }));
      const best = ways.find(({ freePx }) => freePx >= 0) ?? ways.sort((one, other) => other.freePx - one.freePx)[0];
      return { a, b, arc: best?.arc ?? arcBetween(a, b) };
    }),
  );
}

const SHARES = Array.from({ length: 11 }, (_, i) => i / 10);

function distanceTo(arc: Arc, { x, y }: Point): number {
  return Math.min(
    ...SHARES.map((share) => {
      const point = arc.pointAt(share);
      return Math.hypot(point.x - x, point.y - y);
    }),
  );
}

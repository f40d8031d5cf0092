// Regions as they are placed on the map. Those that have only clients get a label where there is space.
import type { DatacenterId, Region } from "@kvorum/base";
import type { Point } from "@kvorum/drawing";
import { placeOf } from "@kvorum/wan";
import { type Box, coveredOf, freestOf, spotsAround } from "./free-space.ts";

export interface PlacedDatacenter extends Point {
  readonly datacenter: DatacenterId;
  /** Identifies it within its region, such as `a`. */
  readonly letter: string;
}

export interface PlacedRegion extends Point {
  readonly region: Region;
  /** The display name. */
  readonly name: string;
  /** Of the circle around its datacenters. */
  readonly radius: number;
  readonly datacenters: readonly PlacedDatacenter[];
}

export interface ClientRegion extends PlacedRegion {
  /** The side of its label. */
  readonly side: "left" | "right";
  /** Whether the label is always visible; false if it would overlap something. */
  readonly isNamed: boolean;
}

interface MapSize {
  readonly width: number;
  readonly height: number;
}

const RADIUS = 4;
/** Wide enough for a finger or an unsteady hand. */
const TARGET = 24;
const NAME_HEIGHT = 18;
const CHARACTER_WIDTH = 7;
/** On a wide map, the lower left corner lists the active faults. */
const CORNER: Box = { x: 170, y: 0, width: 340, height: 64 };
const CORNER_WIDTH_MIN = 500;

/** @param spots geographic positions, in the order of the regions @param taken boxes already occupied */
export function placeClientRegions(
  regions: readonly Region[],
  spots: readonly Point[],
  { taken, size }: { readonly taken: readonly Box[]; readonly size: MapSize },
): readonly ClientRegion[] {
  const written = [
    ...taken,
    ...(size.width < CORNER_WIDTH_MIN ? [] : [{ ...CORNER, y: size.height - CORNER.height / 2 }]),
  ];
  const free = spots.map((spot) => {
    const box = freestOf(targetsAround(spot, size), written) ?? spot;
    written.push(targetAt(box));
    return box;
  });
  return regions.map((region, i) => {
    const spot = free[i] ?? { x: 0, y: 0 };
    const name = placeOf(region);
    const space = nameBoxes(spot, name).find(({ box }) => isInside(box, size) && coveredOf(box, written) === 0);
    if (space !== undefined) {
      written.push(space.box);
    }
    const side = space?.side ?? (spot.x > size.width / 2 ? "left" : "right");
    return { x: spot.x, y: spot.y, region, name, radius: RADIUS, datacenters: [], side, isNamed: space !== undefined };
  });
}

function nameBoxes(
  { x, y }: Point,
  name: string,
): readonly { readonly side: ClientRegion["side"]; readonly box: Box }[] {
  const width = name.length * CHARACTER_WIDTH;
  const aside = (TARGET + width) / 2;
  return [
    { side: "right", box: { x: x + aside, y, width, height: NAME_HEIGHT } },
    { side: "left", box: { x: x - aside, y, width, height: NAME_HEIGHT } },
  ];
}

function isInside({ x, width }: Box, size: MapSize): boolean {
  return x - width / 2 >= 0 && x + width / 2 <= size.width;
}

function targetAt({ x, y }: Point): Box {
  return { x, y, width: TARGET, height: TARGET };
}

/** Candidate boxes: the geographic position, clamped to the map, and then positions at increasing distance. */
function targetsAround(spot: Point, size: MapSize): readonly Box[] {
  const nearest = inside(spot, size);
  return [nearest, ...spotsAround(nearest).map((at) => inside(at, size))].map(targetAt);
}

function inside({ x, y }: Point, { width, height }: MapSize): Point {
  const margin = TARGET / 2;
  return { x: Math.min(width - margin, Math.max(margin, x)), y: Math.min(height - margin, Math.max(margin, y)) };
}

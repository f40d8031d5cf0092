// Regions as they are placed on the map. Those that have only clients get a label where there is space.
import type { DatacenterId, Region } from "@kvorum/base";
import { type Box, freestOf, isFree, moveInside, type Point, ringAround, type Size } from "@kvorum/drawing";
import { placeOf } from "@kvorum/wan";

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

const RADIUS = 4;
/** Wide enough for a finger or an unsteady hand. */
const TARGET = 24;
const NAME_HEIGHT = 18;
const CHARACTER_WIDTH = 7;
/** On a wide map, the lower left corner lists the active faults. */
const CORNER: Box = { x: 170, y: 0, width: 340, height: 64 };
const CORNER_WIDTH_MIN = 500;
/** The maximum displacement from the ideal position, and its steps. */
const [RINGS, RING_PX, RING_SPOTS] = [14, 8, 12];

/** @param spots geographic positions, in the order of the regions @param taken boxes already occupied */
export function placeClientRegions(
  regions: readonly Region[],
  spots: readonly Point[],
  { taken, size }: { readonly taken: readonly Box[]; readonly size: Size },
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
    const space = nameBoxes(spot, name).find(({ box }) => isFree(box, written, size));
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

function targetAt({ x, y }: Point): Box {
  return { x, y, width: TARGET, height: TARGET };
}

/** Candidate boxes: the geographic position, clamped to the map, and then positions at increasing distance. */
function targetsAround(spot: Point, size: Size): readonly Box[] {
  const nearest = moveInside(targetAt(spot), size);
  return [nearest, ...spotsAround(nearest).map((at) => moveInside(targetAt(at), size))];
}

/** Nearer ones first. */
export function spotsAround(spot: Point): readonly Point[] {
  const radii = Array.from({ length: RINGS }, (_, ring) => (ring + 1) * RING_PX);
  return radii.flatMap((radius) => ringAround(spot, { count: RING_SPOTS, radius }));
}

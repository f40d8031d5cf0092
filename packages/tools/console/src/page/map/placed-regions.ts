// Regions as they are placed on the map. Those that have only clients get a label where there is space.
import type { DatacenterId, Region } from "@kvorum/base";
import { type Box, isFree, moveInside, type Point, ringAround, type Size } from "@kvorum/drawing";

export interface PlacedDatacenter extends Point {
  readonly datacenter: DatacenterId;
  /** Identifies it within its region, such as `a`. */
  readonly letter: string;
}

export interface PlacedRegion extends Point {
  readonly region: Region;
  /** Its geographic position. A ring of datacenters may be drawn beside it. */
  readonly marker: Point;
  /** The display name. */
  readonly name: string;
  /** Of the circle around its datacenters. */
  readonly radius: number;
  readonly datacenters: readonly PlacedDatacenter[];
}

export interface ClientRegion extends PlacedRegion {
  /** The map draws only those with clients or faults; the table of places has the others. */
  readonly isDrawn: boolean;
  /** Where its name is; null if it is not drawn, or if there is no space for it nearby. */
  readonly label: Box | null;
}

const RADIUS = 4;
/** High enough for a finger or an unsteady hand. */
const NAME_HEIGHT = 24;
const CHARACTER_WIDTH = 7;
/** The maximum displacement from the ideal position, and its steps. */
const RINGS = 56;
const RING_PX = 2;
const RING_SPOTS = 12;

interface Surroundings {
  /** Boxes already occupied. */
  readonly taken: readonly Box[];
  readonly size: Size;
}

export function placeClientRegions(
  regions: readonly Pick<ClientRegion, "region" | "name" | "marker" | "isDrawn">[],
  { taken, size }: Surroundings,
): readonly ClientRegion[] {
  const written = [
    ...taken,
    // The box of a name is higher than its text, which leaves space for a marker.
    ...regions.filter(({ isDrawn }) => isDrawn).map(({ marker }) => ({ ...marker, width: 4 * RADIUS, height: 1 })),
  ];
  // A long name has the fewest places to go.
  const longestFirst = regions.toSorted((a, b) => b.name.length - a.name.length);
  return longestFirst.map(({ region, name, marker, isDrawn }) => {
    const boxes = (isDrawn ? spotsAround(marker) : []).map((spot) => ({
      ...spot,
      width: name.length * CHARACTER_WIDTH,
      height: NAME_HEIGHT,
    }));
    const label = boxes.map((box) => moveInside(box, size)).find((box) => isFree(box, written, size)) ?? null;
    if (label !== null) {
      written.push(label);
    }
    return { ...marker, marker, region, name, radius: RADIUS, datacenters: [], isDrawn, label };
  });
}

/** Nearer ones first. */
function spotsAround(spot: Point): readonly Point[] {
  const radii = Array.from({ length: RINGS }, (_, ring) => (ring + 1) * RING_PX);
  return radii.flatMap((radius) => ringAround(spot, { count: RING_SPOTS, radius }));
}

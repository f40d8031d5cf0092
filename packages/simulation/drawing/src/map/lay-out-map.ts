// Positions regions on a map: geographically, with close ones moved apart and custom ones in rows below.
import { findRegionPlace } from "@kvorum/wan";
import { type Box, type Point, roundTo100 } from "../geometry.ts";
import { projection, WORLD } from "./projection.ts";

export interface MapLayout {
  /** What the map shows: the `viewBox` of its SVG. */
  readonly frame: Box;
  readonly regions: ReadonlyMap<string, Point>;
}

const ROW_HEIGHT = 44;
const ROW_REGIONS_MAX = 6;
/** Maximum iterations of moving regions apart. Even a dense group converges in fewer. */
const PUSHES_MAX = 50;

/** @param apart minimum distance between regions, in map units (the world is 720 wide) */
export function layOutMap(regions: readonly string[], apart: number): MapLayout {
  const onEarth = regions.flatMap((region) => {
    const place = findRegionPlace(region);
    const point = place === undefined ? null : projection([place.longitude, place.latitude]);
    return point === null ? [] : [{ region, x: point[0], y: point[1] }];
  });
  const elsewhere = regions.filter((region) => !onEarth.some((placed) => placed.region === region));
  const rows = Math.ceil(elsewhere.length / ROW_REGIONS_MAX);
  return {
    frame: { left: 0, top: 0, width: WORLD.width, height: WORLD.height + rows * ROW_HEIGHT },
    regions: new Map([
      ...pushedApart(onEarth, apart).map((point, i) => [onEarth[i]?.region ?? "", point] as const),
      ...elsewhere.map((region, i) => [region, pointBelow(i, elsewhere.length)] as const),
    ]),
  };
}

/** Places datacenters around their region's centre; a single one is at the centre. */
export function ringAround(
  middle: Point,
  { count, radius }: { readonly count: number; readonly radius: number },
): readonly Point[] {
  return Array.from({ length: count }, (_, i) => {
    const angle = (2 * Math.PI * i) / count - Math.PI / 2;
    const distance = count === 1 ? 0 : radius;
    return {
      x: roundTo100(middle.x + distance * Math.cos(angle)),
      y: roundTo100(middle.y + distance * Math.sin(angle)),
    };
  });
}

function pointBelow(position: number, count: number): Point {
  const row = Math.floor(position / ROW_REGIONS_MAX);
  const inRow = Math.min(ROW_REGIONS_MAX, count - row * ROW_REGIONS_MAX);
  return {
    x: roundTo100((((position % ROW_REGIONS_MAX) + 0.5) * WORLD.width) / inRow),
    y: WORLD.height + (row + 0.5) * ROW_HEIGHT,
  };
}

function pushedApart(points: readonly Point[], apart: number): readonly Point[] {
  let settled = points;
  for (let push = 0; push < PUSHES_MAX; push++) {
    const pushed = settled.map((point) => awayFrom(point, settled, apart));
    if (pushed.every(({ x, y }, i) => x === settled[i]?.x && y === settled[i]?.y)) {
      break;
    }
    settled = pushed;
  }
  return settled.map(({ x, y }) => ({ x: roundTo100(x), y: roundTo100(y) }));
}

/** Moves by half of the missing distance; the other point moves by the other half. */
function awayFrom(point: Point, others: readonly Point[], apart: number): Point {
  return others.reduce((moved, other) => {
    const [dx, dy] = [point.x - other.x, point.y - other.y];
    const distance = Math.hypot(dx, dy);
    if (distance === 0 || distance >= apart) {
      return moved;
    }
    const way = (apart - distance) / 2 / distance;
    return { x: moved.x + dx * way, y: moved.y + dy * way };
  }, point);
}

// Separates overlapping items with minimal movement, and keeps them inside a frame.
import type { Point } from "@kvorum/drawing";

/** The space that an item occupies around its point. */
export interface Extent {
  readonly left: number;
  readonly right: number;
  readonly above: number;
  readonly below: number;
}

export interface Marker extends Point {
  readonly extent: Extent;
}

/** A layout converges in fewer iterations, or never if there is no space. */
const ROUNDS_MAX = 200;

/** Returns the positions in input order. */
export function spreadApart(
  markers: readonly Marker[],
  frame: { readonly width: number; readonly height: number },
): readonly Point[] {
  const spots = markers.map((thing) => inside(thing, thing.extent, frame));
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    let isSettled = true;
    for (const [i, a] of markers.entries()) {
      for (const [j, b] of markers.entries()) {
        const [one, other] = [spots[i], spots[j]];
        const push =
          j <= i || one === undefined || other === undefined ? null : pushBetween(one, a.extent, other, b.extent);
        if (push !== null && one !== undefined && other !== undefined) {
          isSettled = false;
          spots[i] = inside({ x: one.x - push.x, y: one.y - push.y }, a.extent, frame);
          spots[j] = inside({ x: other.x + push.x, y: other.y + push.y }, b.extent, frame);
        }
      }
    }
    if (isSettled) {
      break;
    }
  }
  return spots;
}

/** The shortest separating move, half for each item. Null if they do not overlap. */
function pushBetween(one: Point, a: Extent, other: Point, b: Extent): Point | null {
  const isRight = other.x >= one.x;
  const isBelow = other.y >= one.y;
  const overlapX = isRight ? one.x + a.right - (other.x - b.left) : other.x + b.right - (one.x - a.left);
  const overlapY = isBelow ? one.y + a.below - (other.y - b.above) : other.y + b.below - (one.y - a.above);
  if (overlapX <= 0.5 || overlapY <= 0.5) {
    return null;
  }
  return overlapX <= overlapY
    ? { x: ((isRight ? 1 : -1) * overlapX) / 2, y: 0 }
    : { x: 0, y: ((isBelow ? 1 : -1) * overlapY) / 2 };
}

function inside(
  { x, y }: Point,
  extent: Extent,
  { width, height }: { readonly width: number; readonly height: number },
): Point {
  return {
    x: Math.min(width - extent.right, Math.max(extent.left, x)),
    y: Math.min(height - extent.below, Math.max(extent.above, y)),
  };
}

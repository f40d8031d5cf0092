// Keeps the markers and labels of a map from overlapping, in reports and in the console. A frame starts at 0, 0.
import type { Box, Point, Size } from "../geometry.ts";
import { placeInGrid } from "./place-in-grid.ts";

/** A layout converges in fewer iterations, or never if boxes block each other. */
const ROUNDS_MAX = 200;
/** An overlap that is too small to see. */
const OVERLAP_IGNORED = 0.5;

/**
 * Separates overlapping boxes with minimal movement, and keeps them inside the frame. Boxes that block each other are put in a
 * grid instead. Returns them in input order.
 */
export function spreadApart(boxes: readonly Box[], frame: Size): readonly Box[] {
  const spread = boxes.map((box) => ({ ...moveInside(box, frame) }));
  const pairs = spread.flatMap((a, i) => spread.slice(i + 1).map((b) => [a, b] as const));
  for (let round = 0; round < ROUNDS_MAX; round++) {
    let isSettled = true;
    for (const [a, b] of pairs) {
      const push = pushBetween(a, b);
      if (push !== null) {
        isSettled = false;
        Object.assign(a, moveInside({ ...a, x: a.x - push.x, y: a.y - push.y }, frame));
        Object.assign(b, moveInside({ ...b, x: b.x + push.x, y: b.y + push.y }, frame));
      }
    }
    if (isSettled) {
      return spread;
    }
  }
  return placeInGrid(boxes, frame);
}

/** The nearest position at which the box is inside the frame. */
export function moveInside(box: Box, frame: Size): Box {
  const x = Math.min(frame.width - box.width / 2, Math.max(box.width / 2, box.x));
  const y = Math.min(frame.height - box.height / 2, Math.max(box.height / 2, box.y));
  return { ...box, x, y };
}

/** Whether the box is inside the frame, and overlaps no other. */
export function isFree(box: Box, others: readonly Box[], frame: Size): boolean {
  const { x, y } = moveInside(box, frame);
  return x === box.x && y === box.y && coveredArea(box, others) === 0;
}

/** The first box without overlap, else the least overlapped. Undefined if `boxes` is empty. */
export function freestOf(boxes: readonly Box[], others: readonly Box[]): Box | undefined {
  const covered = boxes.map((box) => coveredArea(box, others));
  return boxes[covered.indexOf(Math.min(...covered))];
}

function coveredArea(box: Box, others: readonly Box[]): number {
  const overlaps = others.map((other) => overlapOf(box, other));
  return overlaps.reduce((area, { width, height }) => area + width * height, 0);
}

/** The shortest separating move of `b`, halved because `a` moves the other way. Null if they do not overlap. */
function pushBetween(a: Box, b: Box): Point | null {
  const { width, height } = overlapOf(a, b);
  if (Math.min(width, height) <= OVERLAP_IGNORED) {
    return null;
  }
  return width <= height
    ? { x: (b.x >= a.x ? width : -width) / 2, y: 0 }
    : { x: 0, y: (b.y >= a.y ? height : -height) / 2 };
}

function overlapOf(a: Box, b: Box): Size {
  return {
    width: Math.max(0, (a.width + b.width) / 2 - Math.abs(a.x - b.x)),
    height: Math.max(0, (a.height + b.height) / 2 - Math.abs(a.y - b.y)),
  };
}

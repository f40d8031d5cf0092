// Places each label on the first free one of its point's four sides. In a dense group it moves further out, with a pointer.
// If no place is free, it goes where it covers the least.
import type { Box, Point, Size } from "../geometry.ts";
import { freestOf, isFree } from "./free-space.ts";
import { ringAround } from "./lay-out-map.ts";

export interface LabelledPoint extends Point {
  /** The radius of the marker that the label is placed beside. */
  readonly radius: number;
  readonly text: string;
}

export interface PlacedLabel extends Point {
  readonly text: string;
  readonly anchor: "start" | "middle" | "end";
  /** The `d` of a line from its point; absent if the label is beside it. */
  readonly pointer?: string;
}

/** At the largest font size that the page uses, which is on a phone. */
const CHARACTER_WIDTH = 11;
const LINE_HEIGHT = 20;
/** Between a marker and its label. */
const GAP = 5;
/** The lengths of a pointer, and its directions. */
const POINTER_LENGTHS = [20, 35, 50, 70, 90];
const DIRECTIONS = 12;

/** One label per point, in their order; each stays inside the frame. */
export function placeLabels(points: readonly LabelledPoint[], frame: Size): readonly PlacedLabel[] {
  const taken: Box[] = points.map(({ x, y, radius }) => ({ x, y, width: 2 * radius, height: 2 * radius }));
  return points.map((point, i) => {
    const sides = [...sidesOf(point), ...distantSidesOf(point)] as const;
    const others = taken.filter((_, position) => position !== i);
    const boxes = sides.map(boxOf);
    const best = boxes.find((box) => isFree(box, others, frame)) ?? freestOf(boxes, others);
    const chosen = sides.find((_, side) => boxes[side] === best) ?? sides[0];
    taken.push(boxOf(chosen));
    return chosen;
  });
}

function sidesOf({ x, y, radius, text }: LabelledPoint): readonly [PlacedLabel, ...PlacedLabel[]] {
  const away = radius + GAP;
  return [
    { x: x + away, y: y + LINE_HEIGHT / 4, text, anchor: "start" },
    { x: x - away, y: y + LINE_HEIGHT / 4, text, anchor: "end" },
    { x, y: y - away, text, anchor: "middle" },
    { x, y: y + away + LINE_HEIGHT / 2, text, anchor: "middle" },
  ];
}

function distantSidesOf(point: LabelledPoint): readonly PlacedLabel[] {
  return POINTER_LENGTHS.flatMap((radius) => ringAround(point, { count: DIRECTIONS, radius })).map(({ x, y }) => {
    const [right, left = right] = sidesOf({ ...point, x, y, radius: 0 });
    return { ...(x < point.x ? left : right), pointer: `M${point.x} ${point.y}L${x} ${y}` };
  });
}

function boxOf({ x, y, text, anchor }: PlacedLabel): Box {
  const width = text.length * CHARACTER_WIDTH;
  const middle = { start: x + width / 2, middle: x, end: x - width / 2 }[anchor];
  // The y of a text is its baseline.
  return { x: middle, y: y - LINE_HEIGHT * 0.3, width, height: LINE_HEIGHT };
}

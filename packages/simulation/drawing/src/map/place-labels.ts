// Places each label on the first free one of its point's four sides. If none is free, as in a dense group, the label
// goes to the right anyway.
import type { Box, Point } from "../geometry.ts";

export interface LabelledPoint extends Point {
  /** The radius of the marker that the label is placed beside. */
  readonly radius: number;
  readonly text: string;
}

export interface PlacedLabel extends Point {
  readonly text: string;
  readonly anchor: "start" | "middle" | "end";
}

/** At the largest font size that the page uses, which is on a phone. */
const CHARACTER_WIDTH = 11;
const LINE_HEIGHT = 20;
/** Between a marker and its label. */
const GAP = 5;

/** One label per point, in their order; each stays inside the frame. */
export function placeLabels(points: readonly LabelledPoint[], frame: Box): readonly PlacedLabel[] {
  const taken: Box[] = points.map(({ x, y, radius }) => ({
    left: x - radius,
    top: y - radius,
    width: 2 * radius,
    height: 2 * radius,
  }));
  return points.map((point, i) => {
    const sides = sidesOf(point);
    const others = taken.filter((_, position) => position !== i);
    const free = sides.find((side) => isInside(boxOf(side), frame) && !others.some((box) => isOver(boxOf(side), box)));
    const chosen = free ?? sides[0];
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

function boxOf({ x, y, text, anchor }: PlacedLabel): Box {
  const width = text.length * CHARACTER_WIDTH;
  const left = { start: x, middle: x - width / 2, end: x - width }[anchor];
  return { left, top: y - LINE_HEIGHT * 0.8, width, height: LINE_HEIGHT };
}

function isInside(box: Box, frame: Box): boolean {
  const isInWidth = box.left >= frame.left && box.left + box.width <= frame.left + frame.width;
  return isInWidth && box.top >= frame.top && box.top + box.height <= frame.top + frame.height;
}

function isOver(a: Box, b: Box): boolean {
  const isApart =
    a.left + a.width <= b.left || b.left + b.width <= a.left || a.top + a.height <= b.top || b.top + b.height <= a.top;
  return !isApart;
}

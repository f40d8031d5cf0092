// Gives each box its own cell of a grid that fills the frame, as near to its position as the others allow.
import { mustExist } from "@kvorum/base";
import type { Box, Point, Size } from "../geometry.ts";

/** Returns the boxes in input order. They overlap only if the frame has fewer cells of the largest one's size than boxes. */
export function placeInGrid(boxes: readonly Box[], frame: Size): readonly Box[] {
  const fitting = (side: keyof Size): number => Math.floor(frame[side] / Math.max(...boxes.map((box) => box[side])));
  const columns = Math.max(1, fitting("width"));
  const rows = Math.max(fitting("height"), Math.ceil(boxes.length / columns));
  const cells = Array.from({ length: columns * rows }, (_, i) => ({
    x: (((i % columns) + 0.5) * frame.width) / columns,
    y: ((Math.floor(i / columns) + 0.5) * frame.height) / rows,
    box: boxes[i],
  }));
  // Every swap lowers the sum of the squared distances, so this ends.
  for (let hasSwapped = true; hasSwapped;) {
    hasSwapped = false;
    for (const a of cells) {
      for (const b of cells) {
        if (costOf(a.box, b) + costOf(b.box, a) < costOf(a.box, a) + costOf(b.box, b)) {
          [a.box, b.box] = [b.box, a.box];
          hasSwapped = true;
        }
      }
    }
  }
  return boxes.map((box) => {
    const { x, y } = mustExist(
      cells.find((cell) => cell.box === box),
      "the cell of a box",
    );
    return { ...box, x, y };
  });
}

/** An integer, so that sums are exact. */
function costOf(box: Point | undefined, cell: Point): number {
  return box === undefined ? 0 : Math.round((box.x - cell.x) ** 2 + (box.y - cell.y) ** 2);
}

// Bounding boxes and their overlap, for finding free space on the map.
import { type Point, ringAround } from "@kvorum/drawing";

/** Positioned by its centre, in pixels. */
export interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

/** The overlapped area in square pixels. */
export function coveredOf(box: Box, others: readonly Box[]): number {
  return others.reduce((covered, other) => {
    const width = (box.width + other.width) / 2 - Math.abs(box.x - other.x);
    const height = (box.height + other.height) / 2 - Math.abs(box.y - other.y);
    return covered + Math.max(0, width) * Math.max(0, height);
  }, 0);
}

/** The first box without overlap, else the least overlapped. Undefined if `boxes` is empty. */
export function freestOf(boxes: readonly Box[], others: readonly Box[]): Box | undefined {
  const covered = boxes.map((box) => coveredOf(box, others));
  return boxes[covered.indexOf(Math.min(...covered))];
}

/** The maximum displacement from the ideal position, and its steps. */
const [RINGS, RING_PX, RING_SPOTS] = [14, 8, 12];

/** Nearer ones first. */
export function spotsAround(spot: Point): readonly Point[] {
  const radii = Array.from({ length: RINGS }, (_, ring) => (ring + 1) * RING_PX);
  return radii.flatMap((radius) => ringAround(spot, { count: RING_SPOTS, radius }));
}

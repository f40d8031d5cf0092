import { expect, test } from "vitest";
import { placeLabels } from "./place-labels.ts";

const FRAME = { width: 720, height: 300 };

test("placeLabels: a label is to the right of its point", () => {
  expect(placeLabels([{ x: 100, y: 100, radius: 5, text: "Iowa" }], FRAME)).toEqual([
    { x: 110, y: 105, text: "Iowa", anchor: "start" },
  ]);
});

test("placeLabels: at the edge it is to the left", () => {
  expect(placeLabels([{ x: 700, y: 100, radius: 5, text: "Tokyo" }], FRAME)[0]?.anchor).toBe("end");
});

test("placeLabels: names of neighbours are on different sides", () => {
  const [first, second] = placeLabels(
    [
      { x: 374, y: 73, radius: 5, text: "Netherlands" },
      { x: 377, y: 80, radius: 5, text: "Frankfurt" },
    ],
    FRAME,
  );
  expect(first?.anchor).toBe("start");
  expect(second?.anchor).not.toBe("start");
});

test("placeLabels: a label without a free side moves away, and points to its place", () => {
  const [london] = placeLabels(
    [
      { x: 340, y: 72, radius: 9, text: "London" },
      { x: 345, y: 92, radius: 9, text: "Paris" },
      { x: 360, y: 74, radius: 9, text: "Frankfurt" },
      { x: 320, y: 70, radius: 9, text: "Dublin" },
      { x: 350, y: 50, radius: 9, text: "Oslo" },
    ],
    FRAME,
  );
  expect(london?.pointer).toMatch(/^M340 72L/);
});

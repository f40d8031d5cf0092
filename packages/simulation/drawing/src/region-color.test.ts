import { expect, test } from "vitest";
import { datacenterClass, regionClass } from "./region-color.ts";

const REGIONS = [
  { region: "virginia", datacenters: ["a", "b", "c"] },
  { region: "tokyo", datacenters: [] },
];

test("regionClass: each of 32 regions has its own colour", () => {
  expect([regionClass(REGIONS, "virginia"), regionClass(REGIONS, "tokyo")]).toEqual(["series-1", "series-2"]);
  const many = Array.from({ length: 32 }, (_, i) => ({ region: String(i), datacenters: [] }));
  expect(new Set(many.map(({ region }) => regionClass(many, region))).size).toBe(32);
});

test("datacenterClass: siblings share a colour and differ in their lines", () => {
  expect([datacenterClass(REGIONS, "a"), datacenterClass(REGIONS, "c")]).toEqual([
    "series-1 line-1",
    "series-1 line-3",
  ]);
});

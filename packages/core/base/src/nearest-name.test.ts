import { expect, test } from "vitest";
import { nearestName } from "./nearest-name.ts";

test("nearestName: up to a third of the letters may be wrong", () => {
  const known = ["us-east4", "europe-west3", "asia-southeast1"];
  expect(nearestName("us-east-4", known)).toBe("us-east4");
  expect(nearestName("Europe-West3", known)).toBe("europe-west3");
  expect(nearestName("africa-south1", known)).toBeUndefined();
  expect(nearestName("at", ["when"])).toBeUndefined();
});

test.for([
  ["", "abc", 3],
  ["kitten", "sitting", 3],
  ["form", "from", 1],
  ["ofrm", "form", 1],
  ["fomr", "form", 1],
  ["ofmr", "form", 2],
  ["morf", "form", 2],
] as const)("nearestName: from '%s' to '%s' takes %i edits", ([written, name, edits]) => {
  expect(nearestName(written, [name], edits)).toBe(name);
  expect(nearestName(written, [name], edits - 1)).toBeUndefined();
});

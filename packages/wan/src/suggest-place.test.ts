import { expect, test } from "vitest";
import { meantPlaceText } from "./suggest-place.ts";

const KNOWN = ["us-east4", "europe-west3", "asia-southeast1", "southamerica-east1", "asia-southeast1-a"];

test.each([
  ["singapore", "did you mean asia-southeast1 (Singapore)?"],
  ["Singapur", "did you mean asia-southeast1 (Singapore)?"],
  ["FRANKFURT", "did you mean europe-west3 (Frankfurt)?"],
  ["sao paulo", "did you mean southamerica-east1 (São Paulo)?"],
  ["us-east", "did you mean us-east4 (Virginia)?"],
  ["asia-southeast1-b", "did you mean asia-southeast1-a?"],
  ["moon", `there are ${KNOWN.join(", ")}`],
])("meantPlaceText: %s", (written, text) => {
  expect(meantPlaceText(written, KNOWN)).toBe(text);
});

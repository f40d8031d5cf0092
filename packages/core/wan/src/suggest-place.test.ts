import { expect, test } from "vitest";
import { placeSuggestion } from "./suggest-place.ts";

const KNOWN = ["us-east4", "europe-west3", "asia-southeast1", "southamerica-east1", "asia-southeast1-a"];

test.each([
  ["singapore", "did you mean asia-southeast1 (Singapore)?"],
  ["Singapur", "did you mean asia-southeast1 (Singapore)?"],
  ["FRANKFURT", "did you mean europe-west3 (Frankfurt)?"],
  ["sao paulo", "did you mean southamerica-east1 (São Paulo)?"],
  ["us-east", "did you mean us-east4 (Virginia)?"],
  ["asia-southeast1-b", "did you mean asia-southeast1-a?"],
  ["moon", `there are ${KNOWN.join(", ")}`],
])("placeSuggestion: %s", (written, text) => {
  expect(placeSuggestion(written, KNOWN)).toBe(text);
});

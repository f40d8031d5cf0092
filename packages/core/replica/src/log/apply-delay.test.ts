import { expect, test } from "vitest";
import { ApplyDelay } from "./apply-delay.ts";

test.for([
  ["is 0 by default", undefined, null, 0],
  ["is that of the settings without a fault", 2_000, null, 2_000],
  ["is that of a fault, even a shorter one", 2_000, 0, 0],
] as const)("ApplyDelay: %s", ([, configuredMs, injectedMs, expectedMs]) => {
  const delay = new ApplyDelay(configuredMs);
  delay.injectedMs = injectedMs;
  expect(delay.currentMs()).toBe(expectedMs);
});

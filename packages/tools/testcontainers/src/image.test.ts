import { afterEach, expect, test, vi } from "vitest";
import { describeBuildFailure } from "./image.ts";

afterEach(() => void vi.unstubAllEnvs());

test.for([
  [undefined, undefined, ["BASE_IMAGE", "TESTCONTAINERS_RYUK_DISABLED"]],
  ["base:1", undefined, ["TESTCONTAINERS_RYUK_DISABLED"]],
  ["base:1", "true", []],
] as const)("image: with BASE_IMAGE=%s and Ryuk disabled=%s, a failed build advises %j", ([base, ryuk, advised]) => {
  vi.stubEnv("BASE_IMAGE", base);
  vi.stubEnv("TESTCONTAINERS_RYUK_DISABLED", ryuk);
  const message = describeBuildFailure(new Error("no such host"));
  expect(message).toContain("no such host");
  expect(message.match(/BASE_IMAGE|TESTCONTAINERS_RYUK_DISABLED/g) ?? []).toEqual(advised);
});

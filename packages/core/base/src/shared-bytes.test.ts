import { expect, test } from "vitest";
import { sharedBytes, sharedCopy } from "./shared-bytes.ts";

test("shared bytes: allocations are zeroed and keep their contents, across blocks and at any length", () => {
  const given = Array.from({ length: 250 }, (_, i) => {
    const bytes = sharedBytes(i * 11);
    expect(bytes.some((byte) => byte !== 0)).toBe(false);
    return bytes.fill(i);
  });
  expect(given.filter((bytes, i) => bytes.length !== i * 11 || bytes.some((byte) => byte !== i))).toEqual([]);
});

test("shared bytes: a copy is unaffected by reuse of its source", () => {
  const source = Uint8Array.of(1, 2, 3);
  const copy = sharedCopy(source);
  source.fill(9);
  expect([...copy]).toEqual([1, 2, 3]);
});

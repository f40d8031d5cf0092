import { expect, test } from "vitest";
import { crc32Of } from "./checksum.ts";

test("crc32: has the standard check value", () => {
  expect(crc32Of(new TextEncoder().encode("123456789"))).toBe(0xcbf43926);
});

test("crc32: the result does not depend on how the bytes are split", () => {
  const bytes = Uint8Array.from({ length: 2_000 }, (_, i) => i * 37);
  const byByte = bytes.reduce((checksum, byte) => crc32Of(Uint8Array.of(byte), checksum), 0);
  for (const at of [0, 1, 255, 256, 1_000, 1_999, 2_000]) {
    expect(crc32Of(bytes.subarray(at), crc32Of(bytes.subarray(0, at)))).toBe(byByte);
  }
});

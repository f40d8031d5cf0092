import { expect, test } from "vitest";
import { encodeKey } from "./encode-key.ts";
import { KEY_PREFIX_OTHER, keyPrefixOf } from "./key-prefix.ts";
import { prefixRange } from "./key-range.ts";
import { KEY_PREFIX_TEXT_LENGTH_MAX } from "./limits.ts";

test("keyPrefixOf: formats the first part as JSON", () => {
  expect(keyPrefixOf(encodeKey(["cart", "alice", 7]))).toBe('"cart"');
  expect(keyPrefixOf(encodeKey([7, "cart"]))).toBe("7");
  expect(keyPrefixOf(encodeKey([7n]))).toBe("7n");
  expect(keyPrefixOf(encodeKey([true]))).toBe("true");
  expect(keyPrefixOf(encodeKey([new Uint8Array([0, 255])]))).toBe("0x00ff");
});

test("keyPrefixOf: a range has the prefix of its start", () => {
  expect(keyPrefixOf(prefixRange(encodeKey(["cart"])).start)).toBe('"cart"');
});

test("keyPrefixOf: input without a first part is grouped as other", () => {
  expect(keyPrefixOf(new Uint8Array())).toBe(KEY_PREFIX_OTHER);
  expect(keyPrefixOf(new Uint8Array([0]))).toBe(KEY_PREFIX_OTHER);
  expect(keyPrefixOf(new Uint8Array([2, 0x61]))).toBe(KEY_PREFIX_OTHER);
});

test("keyPrefixOf: a long prefix is truncated", () => {
  expect(keyPrefixOf(encodeKey(["x".repeat(500)]))).toHaveLength(KEY_PREFIX_TEXT_LENGTH_MAX);
});

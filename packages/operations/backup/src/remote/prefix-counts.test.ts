import { encodeKey, type Key } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { IMPORT_PREFIXES_MAX } from "../limits.ts";
import { PrefixCounts } from "./prefix-counts.ts";

test("PrefixCounts: a kind of record stays listed among any number of ids, and nothing is lost from the total", () => {
  const ids = (from: number): Key[] => Array.from({ length: 1_000 }, (_, i) => [`${from + i}`]);
  const keys = [...ids(1_000), ["2"], ["2", 1], ["2\0"], ...ids(3_000)];
  const counts = new PrefixCounts();
  for (const key of keys) {
    counts.add(encodeKey(key), { isExpiring: key.length === 2 });
  }
  const list = counts.list();
  expect(list).toContainEqual({ prefix: ["2"], records: 2, expiring: 1 });
  expect(list.slice(IMPORT_PREFIXES_MAX)).toEqual([
    { prefix: null, records: keys.length - IMPORT_PREFIXES_MAX - 1, expiring: 0 },
  ]);
});

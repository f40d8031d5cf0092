// The reference's table of limits is written by hand, so this test compares it with the limits that are enforced.
import { readFileSync } from "node:fs";
import {
  ATOMIC_WRITE_BYTES_MAX,
  ATOMIC_WRITE_KEY_BYTES_MAX,
  CHECKS_MAX,
  KEY_WRITE_BYTES_MAX,
  MUTATIONS_MAX,
  READ_RANGES_MAX,
  VALUE_BYTES_MAX,
} from "@kvorum/keyspace";
import { expect, test } from "vitest";

test.each([
  ["Bytes of an encoded key", KEY_WRITE_BYTES_MAX],
  ["Bytes of a serialized value", VALUE_BYTES_MAX],
  ["Keys per `getMany`", READ_RANGES_MAX],
  ["Checks per atomic write", CHECKS_MAX],
  ["Mutations and enqueues per atomic write", MUTATIONS_MAX],
  ["Bytes per atomic write; a key that is set counts twice", ATOMIC_WRITE_BYTES_MAX],
  ["Bytes of the keys that an atomic write sets", ATOMIC_WRITE_KEY_BYTES_MAX],
])("limits: the reference has the row '%s'", (label, limit) => {
  const page = readFileSync(new URL("../../../docs/reference/limits.md", import.meta.url), "utf8");
  expect(page).toContain(`| ${label} | ${limit.toLocaleString("en-US")} |`);
});

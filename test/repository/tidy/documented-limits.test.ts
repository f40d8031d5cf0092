// The reference's table of limits is written by hand, so this test compares it with the limits that are enforced.
import { readFileSync } from "node:fs";
import {
  ATOMIC_WRITE_BYTES_MAX,
  ATOMIC_WRITE_KEY_BYTES_MAX,
  CHECKS_MAX,
  KEY_WRITE_BYTES_MAX,
  MUTATIONS_MAX,
  QUEUE_DELAY_MS_MAX,
  READ_RANGES_MAX,
  VALUE_BYTES_MAX,
  WATCH_KEYS_MAX,
} from "@kvorum/keyspace";
import { DATABASES_MAX } from "@kvorum/kv";
import { expect, test } from "vitest";

test.each([
  ["Bytes of an encoded key", KEY_WRITE_BYTES_MAX],
  ["Bytes of a serialized value or queue message", VALUE_BYTES_MAX],
  ["Keys per `getMany`", READ_RANGES_MAX],
  ["Keys per `watch`", WATCH_KEYS_MAX],
  ["Checks per atomic write", CHECKS_MAX],
  ["Mutations and enqueues per atomic write", MUTATIONS_MAX],
  ["Bytes per atomic write; a key that is set counts twice", ATOMIC_WRITE_BYTES_MAX],
  ["Bytes of the keys that an atomic write sets", ATOMIC_WRITE_KEY_BYTES_MAX],
  ["Days of a queue message's delay", QUEUE_DELAY_MS_MAX / 86_400_000],
  ["Databases per cluster or embedded store", DATABASES_MAX],
])("limits: the reference has the row '%s'", (label, limit) => {
  const page = readFileSync(new URL("../../../docs/reference/limits.md", import.meta.url), "utf8");
  expect(page).toContain(`| ${label} | ${limit.toLocaleString("en-US")} |`);
});

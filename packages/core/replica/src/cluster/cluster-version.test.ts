import { parseDatacenterId } from "@kvorum/base";
import { clusterVersionOf, encodePayload } from "@kvorum/kv";
import { expect, test } from "vitest";
import { ClusterVersion } from "./cluster-version.ts";

/**
 * What a leader concludes from the members' versions, of which undefined is not reached, and what its entries then record.
 * The previous release has version 7, whose log differs.
 */
function lead(versions: Readonly<Record<string, number | undefined>>, loggedVersion: number) {
  let current = 7;
  const observer = { event: (_: string, fields: { version: number }) => (current = fields.version) };
  const version = new ClusterVersion((datacenter) => versions[datacenter], observer, current);
  version.update({ voters: Object.keys(versions).map(parseDatacenterId), outgoing: [], learners: [] }, loggedVersion);
  return { current, logged: clusterVersionOf(encodePayload([Uint8Array.of(1)], version.toLog)) };
}

test("ClusterVersion: a leader that restarts while a member is down keeps the version that all had reached", () => {
  const { logged } = lead({ a: 8, b: 8, c: 8 }, 3);
  expect(lead({ a: 8, b: 8, c: undefined }, logged).current).toBe(8);
});

test("ClusterVersion: a member of the previous release holds the version back, also while it is down", () => {
  const mixed = lead({ a: 8, b: 8, c: 7 }, 3);
  expect(mixed).toEqual({ current: 7, logged: 3 });
  expect(lead({ a: 8, b: 8, c: undefined }, mixed.logged)).toEqual(mixed);
});

test("ClusterVersion: a replica without peers has the latest rules, and writes entries that the previous release decodes", () => {
  expect(lead({ local: 8 }, 3)).toEqual({ current: 8, logged: 3 });
});

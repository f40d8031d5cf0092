import { parseRegion } from "@kvorum/base";
import type { Failover } from "@kvorum/cluster";
import { encodeKey } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { createPaint } from "../../output/paint.ts";
import { formatFailover } from "./failover-text.ts";

function lostKeys(count: number): NonNullable<Failover["lost"]> {
  return {
    entries: 1,
    commits: 1,
    bytes: 70,
    oldestAgeMs: 6_439,
    spanMs: 120,
    versionstamps: [],
    keys: Array.from({ length: count }, (_, i) => ({ database: "", key: encodeKey(["order", i + 1]) })),
    databasesDropped: [],
    exact: true,
    reason: "read from 3 of 3 disks of the old voters",
  };
}

const FORCED: Failover = {
  fromRegion: parseRegion("us-east4"),
  toRegion: parseRegion("europe-west3"),
  forced: true,
  epoch: 1,
  pauseMs: 2_981,
  silenceMs: 21_040,
  lost: lostKeys(1),
};

test("failover --force: separates the region's outage from the failover's duration, and names the lost keys", () => {
  expect(formatFailover(FORCED, createPaint(false))).toBe(
    "europe-west3 is now the primary region (was us-east4); moved by force, epoch 1\n" +
      "no leader in us-east4 had been heard for 21 s; 3 s from the command to the next acknowledged write\n" +
      "lost: 1 commit (1 entry, 70 bytes, 1 key, written within 120 ms, the oldest 6439 ms before the end): read from 3 of 3 disks of the old voters\n" +
      'lost keys: ["order",1]\n' +
      "when us-east4 is back, kvorum branch list shows the lost writes that it retained\n",
  );
});

test("failover --force: names a few of many lost keys, and says where the others are", () => {
  const text = formatFailover({ ...FORCED, lost: lostKeys(7) }, createPaint(false));
  expect(text).toContain('["order",5] and 2 more (--json names them all)\n');
});

test("failover as planned: one pause, and nothing lost", () => {
  const planned = { ...FORCED, forced: false, silenceMs: null, pauseMs: 609.4, lost: null };
  expect(formatFailover(planned, createPaint(false))).toMatch(
    /as planned, epoch 1\nno write was acknowledged for 609 ms\nnothing was lost\n$/,
  );
});

test("failover --force to the primary region itself: does not say that it was away", () => {
  const text = formatFailover({ ...FORCED, toRegion: FORCED.fromRegion }, createPaint(false));
  expect(text).not.toContain("unresponsive");
  expect(text).toContain("when the old voters are back");
});

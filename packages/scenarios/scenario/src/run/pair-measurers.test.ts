import type { ClusterClock } from "@kvorum/cluster";
import { datacentersOf, mustFindPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { linksCheck, measureLinks } from "./measure-links.ts";
import { pairMeasurers } from "./pair-measurers.ts";

const topology = mustFindPreset("deploy");
const ids = datacentersOf(topology);
const clock: ClusterClock = { nowMs: () => 0, wallMs: () => 0, sleepUntil: async () => {} };

/** Every direction takes 5 ms, plus its excess. @returns the rows, and each pair that was measured with its samples */
async function measure(excessMs: (from: string, to: string) => number) {
  const measured: string[] = [];
  const nodes = ids.map((from) => ({
    datacenter: from,
    measureLinks: async ({ samples, to: wanted }: { samples: number; to?: readonly string[] }) =>
      ids
        .filter((to) => wanted?.includes(to))
        .map((to) => {
          measured.push(`${from} ${to} ${samples}`);
          const measuredRttMs = 10 + excessMs(from, to) + excessMs(to, from);
          return { from, to, configuredRttMs: 10, measuredRttMs, samples, roundTripsMs: [measuredRttMs] };
        }),
  }));
  const signal = new AbortController().signal;
  return { rows: await measureLinks(pairMeasurers(nodes, topology), { topology, clock, signal }), measured };
}

test("pairMeasurers: one measurement of each pair gives the rows of both directions", async () => {
  const { rows, measured } = await measure(() => 0);
  expect([rows.length, measured.length]).toEqual([42, 21]);
  expect(linksCheck(rows, { mode: "live", busy: null }).ok).toBe(true);
});

test.for([
  [ids[1], ids[5]],
  [ids[5], ids[1]],
])("pairMeasurers: a link that is wrong only from %s to %s fails the check, and only it is retried", async (wrong) => {
  const { rows, measured } = await measure((from, to) => (from === wrong[0] && to === wrong[1] ? 20 : 0));
  expect(measured.slice(21)).toEqual([`${ids[1]} ${ids[5]} 5`, `${ids[1]} ${ids[5]} 15`]);
  expect(linksCheck(rows, { mode: "live", busy: null })).toMatchObject({
    ok: false,
    detail: expect.stringContaining("2 of 42 are off"),
  });
});

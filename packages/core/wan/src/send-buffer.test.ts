import { expect, test } from "vitest";
import { createTopology } from "./parse-topology.ts";
import { SendBuffer } from "./send-buffer.ts";
import { WanModel } from "./wan-model.ts";

const BYTES_PER_SECOND = 100_000;
const ONE_WAY_MS = 50;

/** Two regions of two datacenters each, with one link between them. */
function network() {
  const topology = createTopology(
    {
      name: "thin",
      primaryRegion: "near",
      regions: ["near", "far"].map((region) => ({ region, datacenters: [`${region}-a`, `${region}-b`] })),
      links: [{ a: "near", b: "far", rttMs: 2 * ONE_WAY_MS, bandwidthBytesPerSecond: BYTES_PER_SECOND }],
      profile: { jitterMs: 0, spikeProbability: 0 },
    },
    { source: "test" },
  );
  const wan = new WanModel({ topology, seed: 1, enabled: true });
  const timers: { atMs: number; callback: () => void }[] = [];
  const state = { isClosed: false };
  /** Sends `count` messages of 10 kB at time 0. @returns their arrival times, filled in by `run`; NaN if dropped */
  const send = (from: string, to: string, count: number) => {
    const callAt = (atMs: number, callback: () => void) => void timers.push({ atMs, callback });
    const buffer = new SendBuffer({ link: wan.link({ from, to }), callAt, isClosed: () => state.isClosed });
    const arrivals: number[] = [];
    for (let i = 0; i < count; i++) {
      buffer.send(
        { sentAtMs: 0, sizeBytes: 10_000 },
        (sent) => void arrivals.push(sent.kind === "arrives" ? Math.round(sent.deliverAtMs) : Number.NaN),
      );
    }
    return arrivals;
  };
  const run = () => {
    while (timers.length > 0) {
      timers
        .sort((a, b) => a.atMs - b.atMs)
        .shift()
        ?.callback();
    }
  };
  return { wan, state, send, run };
}

test("SendBuffer: a minute of data waits for a full link, and all of it arrives in order at the link's rate", () => {
  const { wan, send, run } = network();
  const arrivals = send("near-a", "far-a", 600);
  expect(wan.link({ from: "near-a", to: "far-a" }).load(0).waitingBytes).toBeGreaterThan(5_900_000);
  run();
  expect(arrivals).toEqual(Array.from({ length: 600 }, (_, i) => 100 * (i + 1) + ONE_WAY_MS));
  expect(wan.link({ from: "near-a", to: "far-a" }).load(60_000)).toMatchObject({ waitingBytes: 0, bytes: 6_000_000 });
});

test("SendBuffer: all that crosses between two regions shares the link, and each direction has its own", () => {
  const { send, run } = network();
  const there = [send("near-a", "far-a", 100), send("near-b", "far-b", 100), send("near", "far-a", 100)];
  const back = send("far-a", "near-a", 100);
  run();
  expect(Math.max(...there.flat())).toBe(30_000 + ONE_WAY_MS);
  expect(Math.min(...there.map((arrivals) => arrivals.at(-1) ?? 0))).toBeGreaterThan(28_000);
  expect(back.at(-1)).toBe(10_000 + ONE_WAY_MS);
});

test("SendBuffer: a bulk transfer delays another connection by less than a second", () => {
  const { send, run } = network();
  send("near-a", "far-a", 600);
  const single = send("near-b", "far-b", 1);
  run();
  expect(single[0]).toBeLessThan(1_000);
});

test("SendBuffer: what waits on a closed connection does not use the link", () => {
  const { state, send, run } = network();
  const arrivals = send("near-a", "far-a", 600);
  state.isClosed = true;
  run();
  expect(arrivals.filter(Number.isNaN).length).toBeGreaterThan(590);
});

test.for([
  ["is healed", { heal: true }],
  ["is raised", { bandwidthBytesPerSecond: BYTES_PER_SECOND }],
] as const)("SendBuffer: when a bandwidth limit %s, the unsent bytes leave at the new rate", ([, end]) => {
  const { wan, send, run } = network();
  const link = { from: "near", to: "far", bothWays: true };
  wan.configure({ changes: [{ ...link, bandwidthBytesPerSecond: 2_000 }] }, 0);
  const arrivals = send("near-a", "far-a", 20);
  // Half of the first message has left by then.
  wan.configure({ changes: [{ ...link, ...end }] }, 2_500);
  run();
  expect(arrivals).toEqual(Array.from({ length: 20 }, (_, i) => 2_550 + 100 * i + ONE_WAY_MS));
  expect(wan.link({ from: "near-a", to: "far-a" }).load(60_000)).toMatchObject({ bytes: 200_000, busyMs: 4_450 });
});

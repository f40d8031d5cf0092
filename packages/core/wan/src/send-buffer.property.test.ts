// Properties of connections on a link whose faults change while they send.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { LinkChange } from "./link-change.ts";
import { createTopology } from "./parse-topology.ts";
import { SendBuffer } from "./send-buffer.ts";
import { WanModel } from "./wan-model.ts";

const ONE_WAY_MS = 50;
const LINK = { from: "near", to: "far", bothWays: true };
const TOPOLOGY = createTopology(
  {
    name: "steady",
    primaryRegion: "near",
    regions: ["near", "far"].map((region) => ({ region, datacenters: [`${region}-a`] })),
    links: [{ a: "near", b: "far", rttMs: 2 * ONE_WAY_MS }],
    profile: { jitterMs: 0, spikeProbability: 0 },
  },
  { source: "test" },
);

type Settings = Omit<LinkChange, keyof typeof LINK>;
type Step = { readonly afterMs: number } & (
  | { readonly connection: number; readonly sizeBytes: number }
  | { readonly settings: Settings }
);

const afterMs = fc.constantFrom(0, 5, 300, 2_000);
const stepsArbitrary: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: fc.record({ afterMs, connection: fc.nat(1), sizeBytes: fc.constantFrom(100, 40_000) }) },
    fc.record({
      afterMs,
      settings: fc.oneof(
        fc.record({ rttMs: fc.constantFrom(2, 1_000, 20_000) }),
        fc.record({ lossPercent: fc.constantFrom(0, 5, 60) }),
        fc.record({ bandwidthBytesPerSecond: fc.constantFrom(2_000, 100_000) }),
        fc.constant({ heal: true }),
      ),
    }),
  ),
  { minLength: 10, maxLength: 60 },
);

/** @returns each message that the link did not drop, with the times at which it arrived, and the order of arrival */
function run(steps: readonly Step[]) {
  const wan = new WanModel({ topology: TOPOLOGY, seed: 1, enabled: true });
  const link = wan.link({ from: "near-a", to: "far-a" });
  const timers: { readonly atMs: number; readonly callback: () => void }[] = [];
  const callAt = (atMs: number, callback: () => void): void => void timers.push({ atMs, callback });
  const connections = [0, 1].map(() => ({
    buffer: new SendBuffer({ link, callAt }),
    accepted: [] as number[],
    arrived: [] as number[],
  }));
  const arrivalsMs: number[] = [];
  let nowMs = 0;
  let lastStepAtMs = 0;
  for (const [id, step] of steps.entries()) {
    lastStepAtMs += step.afterMs;
    callAt(lastStepAtMs, () => {
      if ("settings" in step) {
        wan.configure({ changes: [{ ...LINK, ...step.settings }] }, nowMs);
        return;
      }
      const connection = connections[step.connection];
      connection?.buffer.send({ sentAtMs: nowMs, sizeBytes: step.sizeBytes }, ({ kind }) => {
        connection.accepted.push(...(kind === "arrives" ? [id] : []));
        return () => {
          connection.arrived.push(id);
          arrivalsMs.push(nowMs);
        };
      });
    });
  }
  for (let timer = timers.shift(); timer !== undefined; timer = timers.sort((a, b) => a.atMs - b.atMs).shift()) {
    nowMs = Math.max(nowMs, timer.atMs);
    timer.callback();
  }
  return { link, connections, arrivalsMs, lastStepAtMs };
}

test("SendBuffer: under any changes, each message arrives once and in order, and the link forgets idle connections", () => {
  fc.assert(
    fc.property(stepsArbitrary, (steps) => {
      const { link, connections } = run(steps);
      for (const { accepted, arrived } of connections) {
        expect(arrived).toEqual(accepted.toSorted((a, b) => a - b));
      }
      expect(link.senders.size).toBe(0);
    }),
  );
});

test("SendBuffer: after a heal, everything arrives in about the link's own time, whatever the faults were", () => {
  fc.assert(
    fc.property(stepsArbitrary, (steps) => {
      const healed = [
        { afterMs: 5, settings: { heal: true } },
        { afterMs: 0, connection: 0, sizeBytes: 100 },
      ];
      const { arrivalsMs, lastStepAtMs } = run([...steps, ...healed]);
      expect(Math.max(...arrivalsMs) - lastStepAtMs).toBeLessThan(ONE_WAY_MS + 200);
    }),
    { numRuns: 500 },
  );
});

test("SendBuffer: when a slow link gets milder, a message arrives no later than one sent at that moment", () => {
  const send = { connection: 0, sizeBytes: 0 };
  const { arrivalsMs } = run([
    { afterMs: 0, settings: { rttMs: 20_000 } },
    { afterMs: 0, ...send },
    { afterMs: 5_000, ...send },
    { afterMs: 4_500, settings: { rttMs: 2_000 } },
    { afterMs: 100, ...send },
  ]);
  expect(arrivalsMs).toEqual([10_000, 10_500, 10_600]);
});

// Generates scenarios of 30 to 33 minutes in which a link or the leader's CPU is at 85 to 130% of its capacity.
// The rates are low and the resources slow, so that a run of every operation is cheap. That makes the queues harder to estimate: their
// random changes take longer than a window.
import { createPrng, type Prng } from "@kvorum/base";
import { pick } from "../workload/pick.ts";
import type { RandomScenario } from "./random-scenario.ts";

const SHAPES = ["constant", "sale", "peak", "peaks", "constant"] as const;
/** What a write adds to a message beside its value, and what heartbeats take of a link per second, about. */
const OVERHEAD_BYTES = { write: 170, perSecond: 700 } as const;

export function busyScenario(seed: number): Omit<RandomScenario, "situation"> {
  const random = createPrng(seed, "busy-scenario");
  const isLink = seed % 2 === 0;
  const shape = SHAPES[seed % SHAPES.length] ?? "constant";
  const minutes = random.integer(30, 33);
  // Half of the cases are within 5% of the capacity, where estimates are hardest.
  const utilization = random.float() < 0.5 ? 0.95 + 0.1 * random.float() : 0.85 + 0.45 * random.float();
  const levels = levelsOf(shape, random);
  const rateOf = (peak: number): object =>
    levels.length === 0
      ? { ratePerSecond: peak }
      : {
          ramp: levels.map((level, i) => ({
            at: `${Math.round((60 * minutes * i) / (levels.length - 1))}s`,
            ratePerSecond: level * peak,
          })),
        };
  const [writes, reads] = [random.integer(4, 6), random.integer(1, 2)];
  const meanBytes = pick(random, isLink ? [4_000, 8_000, 12_000] : [200, 1_000]);
  const valueSizeBytes = random.float() < 0.3 ? { min: meanBytes / 2, max: 1.5 * meanBytes } : meanBytes;
  const keys = pick(random, [{ count: 500 }, { count: 20_000 }, { count: 100_000, distribution: "zipf" }]);
  const strongReads = isLink ? 0 : pick(random, [0, writes]);
  const writeCpuMs = (1e3 * utilization) / (writes + strongReads / 2);
  const demandBytesPerSecond = writes * (meanBytes + OVERHEAD_BYTES.write) + OVERHEAD_BYTES.perSecond;
  const workloads = [
    {
      clientRegion: "west",
      clients: pick(random, [1, 4]),
      ...rateOf(writes + strongReads),
      mix: strongReads === 0 ? { write: 100 } : { write: 50, strongRead: 50 },
    },
    {
      clientRegion: "east",
      ...rateOf(reads),
      ...pick(random, [
        { mix: { eventualRead: 100 } },
        { mix: { eventualRead: 90, boundedRead: 10 }, maxStaleness: pick(random, ["5s", "60s"]) },
      ]),
    },
  ];
  const datacenters = { west: ["a"], east: pick(random, isLink ? [["a"], ["a"], ["a"], ["a", "b"]] : [["a"]]) };
  return {
    topology: {
      name: "busy",
      primaryRegion: "west",
      regions: Object.entries(datacenters).map(([region, letters]) => ({
        region,
        datacenters: letters.map((letter) => `${region}-${letter}`),
      })),
      links: [
        {
          a: "west",
          b: "east",
          rttMs: random.integer(60, 220),
          ...(isLink && { bandwidthBytesPerSecond: Math.round(demandBytesPerSecond / utilization) }),
        },
      ],
      ...(!isLink && {
        machine: { writeCpuMs, readCpuMs: writeCpuMs / 2, cpuBytesPerSecond: 3e7, flushMs: 1, diskBytesPerSecond: 1e8 },
      }),
    },
    fields: {
      name: `busy-${seed}`,
      ...(shape === "sale"
        ? {
            phases: Object.entries({ before: 0.6, sale: 1, after: 0.5 }).map(([name, load]) => ({
              name,
              duration: `${20 * minutes}s`,
              load,
            })),
          }
        : { duration: `${minutes}m` }),
      workloads: workloads.map((it) => ({ ...it, keys, valueSizeBytes })),
      expectations: [
        { of: "replicationLagMs", region: "east", threshold: "2s" },
        { of: "writeMs.p90", region: "west", threshold: "1s" },
        { of: "operations.failedPercent", region: "west", threshold: 5 },
      ].map((it) => ({ metric: "timeAboveMs", ...it, atMost: "10m" })),
    },
  };
}

/** The points of a ramp, evenly spaced, as shares of its peak. */
function levelsOf(shape: (typeof SHAPES)[number], random: Prng): readonly number[] {
  const low = (): number => 0.3 + 0.4 * random.float();
  if (shape === "peaks") {
    return [...Array.from({ length: random.integer(3, 5) }, () => [low(), 1, 1]).flat(), low()];
  }
  return shape === "peak" ? [low(), 1, 1, low()] : [];
}

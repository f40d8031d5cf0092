// Generates scenarios that are long enough to be sampled, and small enough to run every operation as well.
import { createPrng, type Prng } from "@kvorum/base";
import type { TopologyInput } from "@kvorum/wan";
import { pick } from "../workload/pick.ts";

const SITUATIONS = ["steady", "peak", "thin-link", "thin-peak", "partition", "crash", "failover"] as const;
type Situation = (typeof SITUATIONS)[number];

export interface RandomScenario {
  readonly situation: Situation;
  /** A scenario file without `scale`. */
  readonly fields: object;
  readonly topology: TopologyInput;
}

const MACHINE = { writeCpuMs: 1, readCpuMs: 0.5, cpuBytesPerSecond: 3e7, flushMs: 0.3, diskBytesPerSecond: 2e8 };

export function randomScenario(seed: number): RandomScenario {
  const random = createPrng(seed, "random-scenario");
  const situation = SITUATIONS[seed % SITUATIONS.length] ?? "steady";
  const readPercent = pick(random, [0, 10, 30, 50, 50, 80, 80, 90, 99]);
  const writesPerSecond = readPercent === 99 ? 3 : random.integer(10, 14) * (readPercent >= 80 ? 1 : 3);
  const seconds = readPercent === 99 ? 60 : readPercent === 90 ? 90 : 120;
  const valueSizeBytes = pick(random, readPercent === 99 ? [4_000, 10_000] : [1_000, 2_000, 4_000]);
  const keys = pick(random, [
    { count: 200 },
    { count: 20_000 },
    { count: 100_000, distribution: "zipf" },
    { count: 1_000_000, distribution: "hot-spot", hotKeys: 3, hotPercent: 20 },
  ]);
  const rateOf = (peak: number): object =>
    situation.endsWith("peak")
      ? { ramp: [0.4, 1, 0.3].map((share, i) => ({ at: `${0.4 * i * seconds}s`, ratePerSecond: share * peak })) }
      : { ratePerSecond: peak };
  const writers = {
    clientRegion: pick(random, ["west", "west", "north"]),
    ...rateOf(writesPerSecond),
    mix: pick(random, [{ write: 100 }, { write: 100 }, { write: 70, readModifyWrite: 30 }, { write: 90, delete: 10 }]),
  };
  const readers = {
    clientRegion: "east",
    ...rateOf((writesPerSecond * readPercent) / (100 - readPercent)),
    mix: pick(random, [
      { eventualRead: 100 },
      { eventualRead: 100 },
      { eventualRead: 90, sessionRead: 10 },
      readPercent < 80 ? { eventualRead: 80, strongRead: 10, boundedRead: 10 } : { eventualRead: 98, list: 2 },
    ]),
  };
  const utilization = pick(random, UTILIZATIONS[situation] ?? [0.001]);
  const bandwidthBytesPerSecond = Math.round((writesPerSecond * (valueSizeBytes + 200)) / utilization);
  const datacenters = {
    west: situation === "crash" ? 3 : pick(random, [1, 1, 3]),
    east: pick(random, [1, 2]),
    north: 1,
  };
  const timeline = timelineOf(situation, seconds, random);
  return {
    situation,
    topology: {
      name: "random",
      primaryRegion: "west",
      regions: Object.entries(datacenters).map(([region, count]) => ({
        region,
        datacenters: ["a", "b", "c"].slice(0, count).map((letter) => `${region}-${letter}`),
      })),
      links: [
        { a: "west", b: "east", rttMs: random.integer(60, 220), bandwidthBytesPerSecond },
        { a: "north", b: "east", rttMs: 230, bandwidthBytesPerSecond },
        { a: "west", b: "north", rttMs: random.integer(20, 70) },
      ],
      ...(random.float() < 0.25 && { machine: MACHINE }),
    },
    fields: {
      name: `random-${seed}`,
      warmup: "2s",
      ...(random.float() < 0.3
        ? { phases: ["first", "second"].map((name) => ({ name, duration: `${seconds / 2}s` })) }
        : { duration: `${seconds}s` }),
      workloads: (readPercent === 0 ? [writers] : [writers, readers]).map((it) => ({ ...it, keys, valueSizeBytes })),
      timeline,
      probes: {
        ...(["crash", "failover"].includes(situation) && { availability: { every: "100ms" } }),
        ...(random.float() < 0.15 && { timeToVisible: { ratePerSecond: 0.3 } }),
      },
    },
  };
}

/** The demand at its peak, as a share of the bandwidth to the region `east`. */
const UTILIZATIONS: Partial<Record<Situation, readonly number[]>> = {
  "thin-link": [0.4, 0.7, 1.3, 1.8],
  "thin-peak": [0.8, 1.3, 1.5],
  partition: [0.001, 0.2, 0.5],
  failover: [0.001, 0.001, 1.4],
};

function timelineOf(situation: Situation, seconds: number, random: Prng): readonly object[] {
  const startSeconds = random.integer(seconds / 5, seconds / 3);
  const at = (afterSeconds: number): string => `${startSeconds + afterSeconds}s`;
  const lasting = { at: at(0), for: `${random.integer(10, seconds / 3)}s` };
  switch (situation) {
    case "partition":
      return [{ ...lasting, fault: { kind: "partition", a: "east" } }];
    case "crash":
      return [{ ...lasting, fault: { kind: "kill", target: pick(random, ["leader", "leader", "east-a"]) } }];
    case "failover":
      return [
        { at: at(0), for: "20s", fault: { kind: "partition", a: "west" } },
        { at: at(random.integer(1, 4)), for: "25s", fault: { kind: "kill", target: "west" } },
        { at: at(5), fault: { kind: "failover", to: "north", force: true } },
      ];
    default:
      return [];
  }
}

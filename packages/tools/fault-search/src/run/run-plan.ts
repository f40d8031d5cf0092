// Everything that a seed determines about a run, as data: what a regression file stores and the shrinker reduces.
//
// Each part of the plan has its own random stream, as does each client and datacenter during the run, so that removing
// one changes the others as little as possible.

import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { drawOne } from "@kvorum/cluster";
import { DEFAULT_SETTINGS, OPERATIONS_OPEN_MAX, REGION_LEASE_MS_DEFAULT, type ReplicaSettings } from "@kvorum/replica";
import type { ClockSettings } from "@kvorum/sim-cluster";
import {
  createTopology,
  datacentersOf,
  findPreset,
  PRESET_NAMES,
  type Topology,
  withReplicationDelays,
} from "@kvorum/wan";
import { drawFaults } from "../faults/fault-plan.ts";
import type { TimedFault } from "../faults/timed-fault.ts";
import { DATACENTERS_MAX, DRIFT_SHARE_MAX, REGIONS_MAX } from "../limits.ts";
import { drawSequence, type Sequence } from "../sequences/sequence-plan.ts";
import { drawWorkloads } from "../workloads/workload-plan.ts";
import type { LoadPlan } from "../workloads/workload-runner.ts";

/** Deliberate delays of regions, in virtual ms. */
const DELAYS = {
  /** The share of the runs that have any, and in those the share of the regions. The primary's takes effect after a failover. */
  runShare: 0.4,
  regionShare: 0.7,
  /** From less than a link's delay to more than the region lease. A run waits for it whenever the replicas must agree. */
  ofRunsMs: [30, 400, 2_000, 12_000],
  /** No command and no remedy may wait for a delay, so the longest is drawn too. */
  ofSequencesMs: [400, 2_000, 12_000, 600_000, 600_000],
} as const;
const PRESET_SHARE = 0.5;
/** Voter counts: one has no quorum to lose, two tolerate no failure, five tolerate two. */
const VOTERS: readonly number[] = [1, 2, 3, 3, 3, 3, 4, 5];
const LEARNERS_PER_REGION_MAX = 3;
const LETTERS = "abcdefghij";
/** Regions in the measured table with a latency for every pair. */
const REGIONS: readonly string[] = [
  "us-east4",
  "us-central1",
  "us-west1",
  "europe-west3",
  "europe-west4",
  "asia-northeast1",
  "asia-southeast1",
];

export interface RunPlan extends LoadPlan {
  readonly topology: Topology;
  /** How long faults may occur, in virtual ms; then they are healed and the cluster must make progress. */
  readonly safetyMs: number;
  readonly clocks: Readonly<Record<string, ClockSettings>>;
  readonly settings: ReplicaSettings;
  /** Eventual reads are held back by up to this much, in ms; absent: they are not. */
  readonly adversaryBoundMs?: number;
  /** Ordered by start time. */
  readonly faults: readonly TimedFault[];
  /** An operator's steps, which take the place of workloads and faults. */
  readonly sequence?: Sequence | undefined;
}

export interface DrawOptions {
  readonly seed: number;
  readonly safetyMs: number;
  /** Drawn as well unless given. */
  readonly topology?: Topology;
  /** Draws an operator's sequence, with a topology and a length of its own. */
  readonly isSequence?: boolean;
}

/** The clock drift bound that replicas with lease reads assume; the simulated clocks respect it. */
const CLOCK_DRIFT_SHARE_ASSUMED = 0.01;
const REGION_LEASE_MS_SHORT = 2000;
/** A few dozen entries, so that a replica that was down needs a snapshot. */
const LOG_KEPT_BYTES_SMALL = 8 * 1024;
const CHECKPOINT_INTERVAL_MS_SHORT = 1000;
/** Small enough that a run's few keys span several chunks. */
const SNAPSHOT_CHUNK_BYTES = 512;
const WALL_SKEW_MS_MAX = 2000;
const MONOTONIC_OFFSET_MS_MAX = 10_000_000;

export function drawRunPlan({ seed, safetyMs, topology: given, isSequence = false }: DrawOptions): RunPlan {
  const random = createPrng(seed, "plan");
  if (isSequence) {
    const { topology, sequence } = drawSequence(random.stream("sequence"));
    return {
      seed,
      safetyMs,
      clocks: {},
      workloads: [],
      faults: [],
      settings: drawSettings(random.stream("settings")),
      topology: withDrawnDelays(topology, DELAYS.ofSequencesMs, random.stream("delays")),
      sequence,
    };
  }
  const topology =
    given ?? withDrawnDelays(drawTopology(random.stream("topology")), DELAYS.ofRunsMs, random.stream("delays"));
  return {
    seed,
    topology,
    safetyMs,
    clocks: drawClocks(topology, random.stream("clocks")),
    settings: drawSettings(random.stream("settings")),
    workloads: drawWorkloads(topology, random.stream("workloads")),
    faults: drawFaults(topology, safetyMs, random.stream("faults")),
  };
}

function withDrawnDelays(topology: Topology, choicesMs: readonly number[], random: Prng): Topology {
  const share = random.float() < DELAYS.runShare ? DELAYS.regionShare : 0;
  return withReplicationDelays(topology, () => (random.float() < share ? drawOne(random, choicesMs) : 0));
}

/** Bounds and leases short enough to matter within a run, or production's. */
function drawSettings(random: Prng): ReplicaSettings {
  const reads =
    random.float() < 0.7
      ? ({ kind: "read_index" } as const)
      : ({ kind: "lease", clockDriftShareMax: CLOCK_DRIFT_SHARE_ASSUMED } as const);
  const leaseDraw = random.float();
  return {
    reads,
    regionLeaseMs: leaseDraw < 0.3 ? 0 : leaseDraw < 0.6 ? REGION_LEASE_MS_SHORT : REGION_LEASE_MS_DEFAULT,
    operationsOpenMax: OPERATIONS_OPEN_MAX,
    logKeptBytesMax: random.float() < 0.5 ? LOG_KEPT_BYTES_SMALL : DEFAULT_SETTINGS.logKeptBytesMax,
    checkpointIntervalMsMin:
      random.float() < 0.5 ? CHECKPOINT_INTERVAL_MS_SHORT : DEFAULT_SETTINGS.checkpointIntervalMsMin,
    snapshotChunkBytes: SNAPSHOT_CHUNK_BYTES,
  };
}

/** Each of the three kinds of clock error occurs in half of the runs. */
function drawClocks(topology: Topology, random: Prng): Readonly<Record<string, ClockSettings>> {
  const hasSkew = random.float() < 0.5;
  const hasOffset = random.float() < 0.5;
  const drifts = random.float() < 0.5;
  const within = (max: number, enabled: boolean): number => (enabled ? (2 * random.float() - 1) * max : 0);
  return Object.fromEntries(
    datacentersOf(topology).map((id) => [
      id,
      {
        wallOffsetMs: Math.round(within(WALL_SKEW_MS_MAX, hasSkew)),
        monotonicOffsetMs: Math.round(Math.abs(within(MONOTONIC_OFFSET_MS_MAX, hasOffset))),
        driftShare: within(DRIFT_SHARE_MAX, drifts),
      },
    ]),
  );
}

/** The topology of a seed that was given none: often a preset, otherwise drawn from the measured regions. */
function drawTopology(random: Prng): Topology {
  if (random.float() < PRESET_SHARE) {
    const name = mustExist(PRESET_NAMES[random.integer(0, PRESET_NAMES.length - 1)], "preset name");
    return mustExist(findPreset(name), `preset ${name}`);
  }
  const regions = drawSome(REGIONS, random.integer(1, REGIONS_MAX), random);
  let left = DATACENTERS_MAX;
  const placements = regions.map((region, i) => {
    const wanted =
      i === 0
        ? mustExist(VOTERS[random.integer(0, VOTERS.length - 1)], "voters")
        : random.integer(1, LEARNERS_PER_REGION_MAX);
    const count = Math.min(wanted, left);
    left -= count;
    return { region, datacenters: Array.from({ length: count }, (_, at) => `${region}-${LETTERS[at]}`) };
  });
  const primaryRegion = mustExist(placements[0], "primary region").region;
  return createTopology({ name: "random", primaryRegion, regions: placements }, { source: "drawn topology" });
}

function drawSome<T>(from: readonly T[], count: number, random: Prng): readonly T[] {
  const left = [...from];
  return Array.from({ length: count }, () => left.splice(random.integer(0, left.length - 1), 1)).flat();
}

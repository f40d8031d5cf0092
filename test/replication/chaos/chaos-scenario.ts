// The scenario of a chaos run: one sequence of random faults for processes and disks, and one for links beside it.
import { loadScenario, type Scenario, type ScenarioInput } from "@kvorum/scenario";

export interface ChaosScenarioOptions {
  readonly durationMs: number;
  /** Leaves out the faults that take longest. */
  readonly isShort: boolean;
  /** Datacenters whose disks can be filled. */
  readonly smallDisks: readonly string[];
}

/** Near the leader, near learners, and in a region without a datacenter. */
const CLIENT_REGIONS = ["us-east4", "europe-west3", "asia-southeast1", "us-west2"];
/** A fault lasts for half of it, and a restart takes most of the rest. */
const FAULT_INTERVAL_MS = 4_000;

export function chaosScenario({ durationMs, isShort, smallDisks }: ChaosScenarioOptions): Scenario {
  const random = {
    until: `${durationMs}ms`,
    count: Math.ceil(durationMs / FAULT_INTERVAL_MS),
    for: `${FAULT_INTERVAL_MS / 2}ms`,
    chaos: true,
  };
  const slowKinds = isShort ? [] : (["restart", "rolling-restart"] as const);
  const diskKinds = smallDisks.length === 0 ? [] : (["disk-full"] as const);
  const input: ScenarioInput = {
    name: "chaos",
    topology: "deploy",
    duration: `${durationMs}ms`,
    workloads: CLIENT_REGIONS.map((clientRegion) => ({
      kind: "register",
      clientRegion,
      clients: 4,
      ratePerSecond: 40,
      roamTo: CLIENT_REGIONS.filter((region) => region !== clientRegion),
    })),
    timeline: [
      {
        random: {
          ...random,
          kinds: ["kill", "pause", "clock-step", "wipe", ...diskKinds, ...slowKinds],
          targets: smallDisks.length === 0 ? {} : { "disk-full": [...smallDisks] },
        },
      },
      { random: { ...random, kinds: ["partition", "slow-link", "loss"] } },
    ],
  };
  return loadScenario(JSON.stringify(input), "chaos");
}

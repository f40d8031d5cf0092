import { createPrng, mustExist } from "@kvorum/base";
import { drawOne } from "@kvorum/cluster";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { timelineStepSchema } from "../schema/timeline-schema.ts";
import { Timeline } from "../timeline/timeline.ts";
import { signalledDatacenters } from "./signalled-datacenters.ts";

const topology = mustExist(findPreset("deploy"), "the preset");
const stepsOf = (faults: readonly object[]) =>
  faults.map((fault, i) => timelineStepSchema.parse({ at: `${4 * i}s`, fault }));

test.for([
  [
    [
      { kind: "partition", a: "leader" },
      { kind: "slow-disk", target: "random", flushMs: 5 },
    ],
    "",
  ],
  [[{ kind: "kill", target: "leader" }], "us-east4-a us-east4-b us-east4-c"],
  [[{ kind: "pause", target: "relay:europe-west3" }], "europe-west3-a europe-west3-b"],
  [[{ kind: "clock-step", target: "us-east4-b", stepMs: 5 }], "us-east4-b"],
] as const)("signalled datacenters: %j leaves the others free to share", ([faults, expected]) => {
  expect(signalledDatacenters(stepsOf(faults), topology).join(" ")).toBe(expected);
});

const TARGETS = [
  "leader",
  "follower",
  "primary-region",
  "random",
  "random-learner",
  "random-region",
  "relay:europe-west3",
];

test.for(TARGETS.flatMap((target) => [false, true].map((failsOver) => ({ target, failsOver }))))(
  "signalled datacenters: they include every node that a run replaces or pauses as $target (failover: $failsOver)",
  async ({ target, failsOver }) => {
    const random = createPrng(1, `${target} ${failsOver}`);
    const steps = stepsOf([
      ...(failsOver ? [{ kind: "failover", to: "europe-west3" }] : []),
      { kind: drawOne(random, ["kill", "pause", "restart", "wipe"]), target },
    ]);
    await using cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs: null });
    const before = cluster.datacenters.map(({ replica }) => replica);
    const timeline = new Timeline({ steps, cluster, random });
    timeline.begin(cluster.clock.nowMs());
    await timeline.run(new AbortController().signal);

    const hit = cluster.datacenters.filter(({ replica }, i) => replica !== before[i]).map(({ id }) => id);
    expect(hit).not.toEqual([]);
    expect(signalledDatacenters(steps, topology)).toEqual(expect.arrayContaining(hit));
  },
);

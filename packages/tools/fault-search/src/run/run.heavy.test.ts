// Whole runs. A failure is replayed by the command in its message.
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import { decodeHistory } from "@kvorum/checker";
import { createTopology, findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { describeFailure } from "./describe-run.ts";
import { encodeHistory } from "./encode-history.ts";
import { run } from "./run.ts";
import { drawRunPlan, type RunPlan } from "./run-plan.ts";

const SAFETY_MS = 12_000;
/** The corpus (test/replication/simulated) has many more. */
const SEEDS = [3, 4, 5];

function planOf(seed: number): RunPlan {
  return drawRunPlan({ seed, safetyMs: SAFETY_MS });
}

const runs = new Map<number, ReturnType<typeof run>>();

/** Shared by the tests that only read it. */
function runOf(seed: number): ReturnType<typeof run> {
  const started = runs.get(seed) ?? run(planOf(seed));
  runs.set(seed, started);
  return started;
}

test("run: a seed reproduces its run, event for event", async () => {
  const [first, again, other] = [await runOf(3), await run(planOf(3)), await runOf(4)];
  expect(again.traceHash).toBe(first.traceHash);
  expect(again.history).toEqual(first.history);
  expect([again.events, again.virtualMs, again.probes]).toEqual([first.events, first.virtualMs, first.probes]);
  expect(other.traceHash).not.toBe(first.traceHash);
});

test.each(SEEDS.map((seed) => ({ seed })))(
  "run: seed $seed violates no guarantee (replay: run(planOf($seed)) of this file)",
  async ({ seed }) => {
    const result = await runOf(seed);
    expect(describeFailure(result)).toBeNull();
    expect(result.operations).toBeGreaterThan(0);
    expect(result.probes["judged_strict-serializability"]).toBeGreaterThan(0);
  },
);

test("run: the default topology without faults has no failures, and every consistency level is checked", async () => {
  const topology = mustExist(findPreset("deploy"), "deploy");
  const plan = drawRunPlan({ seed: 1, safetyMs: SAFETY_MS, topology });
  const result = await run({ ...plan, faults: [], clocks: {} });
  // The only faults are the operator's: the recovery procedure that ends every run, and perhaps a mistake before it.
  expect([result.outcome, result.violations]).toEqual(["ok", []]);
  expect(result.faults).toBeOneOf([1, 2]);
  expect(result.history.filter(({ type }) => type === "info")).toEqual([]);
});

test("run: the history round-trips through its encoding", async () => {
  const result = await runOf(3);
  expect(decodeHistory(encodeHistory(result))).toEqual(result.history);
});

/** All reads are eventual: a strong read would show newer state than the adversary does, even at the same replica. */
function withAdversary({ workloads, ...plan }: RunPlan): RunPlan {
  const registers = workloads.filter(({ kind }) => kind === "register");
  const readers = registers.map((workload) => ({ ...workload, clients: 2, ratePerSecond: 20, levels: ["eventual"] }));
  return { ...plan, workloads: readers, adversaryBoundMs: 1_000 };
}

test.each([3, 5, 8, 11])(
  "run: seed %i violates no guarantee while an adversary holds eventual reads back (replay: withAdversary of this file)",
  async (seed) => {
    const result = await run(withAdversary(planOf(seed)));
    expect(describeFailure(result)).toBeNull();
    expect(result.probes["judged_consistent-prefix"]).toBeGreaterThan(100);
    expect(result.probes.stale_read).toBeGreaterThan(100);
  },
);

test("run: a watcher in a region that is permanently lost after all other faults were healed is woken by another region", async () => {
  const topology = mustExist(findPreset("deploy"), "deploy");
  const plan = drawRunPlan({ seed: 1, safetyMs: SAFETY_MS, topology });
  const region = parseRegion("asia-southeast1");
  const workloads = [{ name: "watch", kind: "watch", clientRegion: region, ratePerSecond: 10, wakeUpWithin: "5s" }];
  const faults: RunPlan["faults"] = [
    // No region is permanently lost until this node is back.
    { kind: "lose-disk", datacenters: [parseDatacenterId("us-east4-b")], atMs: 5_000, durationMs: SAFETY_MS },
    {
      kind: "lose-region",
      region,
      to: parseRegion("europe-west3"),
      whileMoving: false,
      survivor: null,
      atMs: 6_000,
      durationMs: 1,
    },
  ];
  const result = await run({ ...plan, clocks: {}, workloads, faults });
  expect(describeFailure(result)).toBeNull();
  expect(result.probes.lost_for_good).toBe(1);
});

test("run: the guarantees hold when a lost region returns and leads again (seed 1050107)", async () => {
  const [region, to, survivor] = [parseRegion("asia-southeast1"), parseRegion("us-west1"), parseDatacenterId("asia-a")];
  const regions = [
    { region, datacenters: [survivor] },
    { region: to, datacenters: ["us-a", "us-b", "us-c"] },
  ];
  const topology = createTopology({ name: "two", primaryRegion: region, regions }, { source: "a test" });
  const faults: RunPlan["faults"] = [
    // The three new voters are a quorum without the old one.
    { kind: "lose-region", region, to, whileMoving: true, survivor, atMs: 2_000, durationMs: 1 },
    { kind: "failover", to: region, force: false, atMs: 13_000, durationMs: 12_000 },
  ];
  const result = await run({ ...drawRunPlan({ seed: 1, safetyMs: 25_000, topology }), clocks: {}, faults });
  expect(describeFailure(result)).toBeNull();
  expect(result.probes).toMatchObject({ lost_while_moving: 1, lone_survivor: 1, move_primary_done: 1 });
});

test("run: another region finishes the failover of a claimant whose region is lost (seed 1082229)", async () => {
  const plan = drawRunPlan({ seed: 1, safetyMs: 20_000, topology: mustExist(findPreset("deploy"), "deploy") });
  const region = parseRegion("europe-west3");
  const lost = {
    region,
    to: parseRegion("us-east4"),
    whileMoving: false,
    survivor: parseDatacenterId("europe-west3-a"),
  };
  const faults: RunPlan["faults"] = [
    { kind: "lose-primary", to: region, how: "cut", atMs: 2_000, durationMs: 4_000 },
    // The claimant has its promises, and waits for the lease to expire.
    { kind: "lose-region", ...lost, atMs: 7_000, durationMs: 1 },
  ];
  const result = await run({ ...plan, settings: { ...plan.settings, regionLeaseMs: 10_000 }, clocks: {}, faults });
  expect(describeFailure(result)).toBeNull();
  expect(result.probes).toMatchObject({ lost_for_good: 1, forced_failover: 1, lone_survivor: 1 });
});

/** Each region has one datacenter. Fails if a guarantee is violated. @returns the probes */
async function runOnThreeNodes(faults: RunPlan["faults"]) {
  const regions = [
    { region: "us-east4", datacenters: ["us-a"] },
    { region: "europe-west3", datacenters: ["eu-a"] },
    { region: "asia-southeast1", datacenters: ["asia-a"] },
  ];
  const topology = createTopology({ name: "three", primaryRegion: "us-east4", regions }, { source: "a test" });
  const plan = drawRunPlan({ seed: 1, safetyMs: 20_000, topology });
  const result = await run({ ...plan, settings: { ...plan.settings, regionLeaseMs: 10_000 }, clocks: {}, faults });
  expect(describeFailure(result)).toBeNull();
  return result.probes;
}

/** Europe promises epoch 1 to itself at about 5.3 s. Its claim then reaches no other region. */
function runIsolatedClaim(fault: RunPlan["faults"][number]) {
  return runOnThreeNodes([
    { kind: "lose-primary", to: parseRegion("europe-west3"), how: "cut", atMs: 2_000, durationMs: 4_100 },
    { kind: "partition", a: "eu-a", b: null, oneWay: true, atMs: 5_200, durationMs: 3_000 },
    fault,
  ]);
}

test("run: the operator stays while a claim continues after its command has failed", async () => {
  const probes = await runOnThreeNodes([
    { kind: "lose-primary", to: parseRegion("europe-west3"), how: "cut", atMs: 2_000, durationMs: 3_500 },
    { kind: "pause", datacenters: [parseDatacenterId("eu-a")], atMs: 5_200, durationMs: 6_000 },
  ]);
  expect(probes.begin_epoch_unreachable).toBe(1);
  expect(probes.request_outlived_outage).toBeGreaterThan(0);
});

test("run: one of two operators who claim the same epochs succeeds", async () => {
  const outage = { kind: "lose-primary", how: "cut", atMs: 2_000, durationMs: 12_000 } as const;
  const probes = await runOnThreeNodes([
    { ...outage, to: parseRegion("europe-west3") },
    { ...outage, to: parseRegion("asia-southeast1") },
  ]);
  expect(probes).toMatchObject({ fault_lose_primary: 2, forced_failover: 1 });
  expect(probes.begin_epoch_epoch_refused).toBeGreaterThan(0);
});

test("run: the operator finishes the claim of a node that was down when the outage ended", async () => {
  const datacenters = [parseDatacenterId("eu-a")];
  expect((await runIsolatedClaim({ kind: "kill", datacenters, atMs: 5_900, durationMs: 4_000 })).forced_failover).toBe(
    1,
  );
});

test("run: a survivor that returns with the promise of an abandoned claim rejoins", async () => {
  const lost = {
    region: parseRegion("europe-west3"),
    to: parseRegion("us-east4"),
    survivor: parseDatacenterId("eu-a"),
  };
  const probes = await runIsolatedClaim({
    kind: "lose-region",
    ...lost,
    whileMoving: false,
    atMs: 6_200,
    durationMs: 1,
  });
  expect(probes).toMatchObject({ lost_for_good: 1, lone_survivor: 1 });
});

test("run: the cluster recovers when the log of a claimant that becomes the only voter is corrupt (seed 1099166)", async () => {
  const datacenters = [parseDatacenterId("eu-a")];
  const probes = await runIsolatedClaim({ kind: "bit-rot", datacenters, share: 0.5, atMs: 10_100, durationMs: 20_000 });
  expect([probes.forced_failover, probes.fault_bit_rot]).toEqual([2, 1]);
});

test("run: a finished run is not retained, so a range of seeds needs constant memory", { tags: ["full"] }, async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const retainedBytes = async () => {
    await setImmediate();
    collect();
    collect();
    return process.memoryUsage().arrayBuffers;
  };
  const before = await retainedBytes();
  // It has watches and queue listeners. Its replicas hold about 17 MB of buffers.
  await run(drawRunPlan({ seed: 3, safetyMs: 8_000 }));
  // A function that V8 is still compiling in the background keeps its closure alive.
  await expect.poll(async () => (await retainedBytes()) - before, { timeout: 60_000 }).toBeLessThan(8_000_000);
});

test("run: a second forced failover recovers from the loss of a datacenter that the first makes one of two voters", {
  tags: ["full"],
}, async () => {
  const plan = drawRunPlan({ seed: 1, safetyMs: SAFETY_MS, topology: mustExist(findPreset("deploy"), "deploy") });
  const result = await run({
    ...plan,
    clocks: {},
    settings: { ...plan.settings, regionLeaseMs: 10_000 },
    faults: [
      { atMs: 3_000, durationMs: 4_000, kind: "lose-primary", to: parseRegion("europe-west3"), how: "cut" },
      { atMs: 8_000, durationMs: 1, kind: "lose-datacenter", datacenter: parseDatacenterId("europe-west3-b") },
    ],
  });
  expect(describeFailure(result)).toBeNull();
  expect(result.probes).toMatchObject({ forced_failover: 2, lost_for_good: 1 });
});

test("run: bounded reads are checked on a state from after the faults, also in a delayed region", async () => {
  // Its relay is paused for 8 s behind a backlog, and then shows the state of that pause for a delay of 12 s.
  const result = await run(drawRunPlan({ seed: 7_393_019, safetyMs: 60_000 }));
  expect(describeFailure(result)).toBeNull();
  expect(result.probes.progress_checked).toBe(1);
});

// For drawn faults and delays, a recovery's peak is never below the lag of a write that the script timed itself. The script uses only
// its own clock and the results of its calls. KVORUM_RECOVERY_SEEDS=1..300 tries more seeds.

import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { seedsOf } from "@kvorum/runtime/testing";
import { defineScenario, runScenario, type ScenarioInput, type Stage } from "@kvorum/scenario";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";

const [US, INDIA] = ["us-east-1", "ap-south-1"];
const DELAYS_MS = [0, 0, 300, 2_000, 15_000];
const WRITE_INTERVALS_MS = [50, 200, 700];
const POLL_MS = 10;
const FAULTS_END_MS = 14_000;
/** Without a fault no write is this much later than the delay or the one-way time of 100 ms. */
const JITTER_MS = 150;

type Step = NonNullable<ScenarioInput["timeline"]>[number];

const pick = <T>(random: Prng, choices: readonly T[]): T =>
  mustExist(choices[random.integer(0, choices.length - 1)], "a choice");

function drawStep(random: Prng, atMs: number): Step {
  const at = `${atMs}ms`;
  const lasting = { at, for: `${pick(random, [300, 1_500, 3_000])}ms` };
  return pick<Step>(random, [
    { ...lasting, fault: { kind: "slow-link", a: US, b: INDIA, rttMs: pick(random, [600, 3_000, 10_000]) } },
    { ...lasting, fault: { kind: "partition", a: INDIA } },
    { ...lasting, fault: { kind: "loss", a: US, b: INDIA, percent: 30 } },
    { ...lasting, fault: { kind: "pause", target: pick(random, ["leader", "mu-1"]) } },
    { ...lasting, fault: { kind: "kill", target: pick(random, ["leader", "mu-1"]) } },
    { at, fault: { kind: "restart", target: pick(random, ["leader", "mu-1"]) } },
    { at, fault: { kind: "transfer-leadership" } },
  ]);
}

interface TimedWrite {
  readonly ackedAtMs: number;
  /** Until the last read in Mumbai was sent that did not show it: a lower bound of its lag. */
  lagMs: number;
}

async function timeWrites(stage: Stage, intervalMs: number, writes: TimedWrite[]): Promise<void> {
  const [writer, reader] = [await stage.openClient(US), await stage.openClient(INDIA)];
  const unseen: { readonly versionstamp: string; readonly write: TimedWrite }[] = [];
  let isWriting = true;
  const write = async (): Promise<void> => {
    for (; stage.nowMs() < stage.endAtMs; await stage.until(stage.nowMs() + intervalMs)) {
      const result = await writer.set(["price"], 1).catch(() => null);
      if (result !== null) {
        const timed = { ackedAtMs: stage.nowMs(), lagMs: 0 };
        writes.push(timed);
        unseen.push({ versionstamp: result.versionstamp, write: timed });
      }
    }
    isWriting = false;
  };
  const poll = async (): Promise<void> => {
    for (; isWriting || unseen.length > 0; await stage.until(stage.nowMs() + POLL_MS)) {
      const sentAtMs = stage.nowMs();
      const entry = await reader.get(["price"], { consistency: "eventual" }).catch(() => null);
      if (entry?.provenance.region === INDIA) {
        while (unseen[0] !== undefined && unseen[0].versionstamp <= (entry.versionstamp ?? "")) {
          unseen.shift();
        }
        for (const { write } of unseen) {
          write.lagMs = sentAtMs - write.ackedAtMs;
        }
      }
    }
  };
  await Promise.all([write(), poll()]);
}

test.for(seedsOf("KVORUM_RECOVERY_SEEDS", "1..12"))(
  "recovery: the peak covers the timed writes of seed %i",
  async (seed) => {
    const random = createPrng(seed, "recovery");
    const replicationDelayMs = pick(random, DELAYS_MS);
    const regions = [
      { region: US, datacenters: ["va-1", "va-2", "va-3"] },
      { region: INDIA, datacenters: ["mu-1", "mu-2"].slice(0, random.integer(1, 2)), replicationDelayMs },
    ];
    const startsMs = [random.integer(1_000, 3_000), random.integer(6_500, 9_000)].slice(0, random.integer(1, 2));
    const timeline = startsMs.map((atMs) => drawStep(random, atMs));
    const intervalMs = pick(random, WRITE_INTERVALS_MS);
    const writes: TimedWrite[] = [];
    const defined = defineScenario({ name: "peaks", duration: `${FAULTS_END_MS + 2_000}ms`, timeline }, (stage) =>
      timeWrites(stage, intervalMs, writes),
    );
    const topology = createTopology({ name: "two", primaryRegion: US, regions }, { source: "test" });
    await using cluster = await createSimCluster({ topology, seed });
    const { faults, recoveries = [] } = await runScenario({
      ...defined,
      cluster,
      importScripts,
      command: "",
      version: "",
    });

    const drawn = JSON.stringify({ regions, timeline, intervalMs });
    const own = recoveries.filter(({ region }) => region === INDIA);
    const slowestMs = (some: readonly TimedWrite[]): number => Math.max(0, ...some.map(({ lagMs }) => lagMs));
    expect(own.length, drawn).toBeGreaterThan(0);
    expect(slowestMs(writes), drawn).toBeGreaterThan(80);
    for (const { fault, peakLagMs } of own) {
      const { atMs, endedAtMs } = mustExist(faults[fault], "the fault");
      const during = writes.filter(({ ackedAtMs }) => atMs <= ackedAtMs && ackedAtMs <= (endedAtMs ?? atMs));
      expect(peakLagMs, `fault ${fault} of ${drawn}`).toBeGreaterThanOrEqual(slowestMs(during));
    }
    // Only a fault can have made a write unusually late, whenever it was made.
    const late = writes.filter(({ lagMs }) => lagMs > Math.max(replicationDelayMs, 100) + JITTER_MS);
    expect(Math.max(...own.map(({ peakLagMs }) => peakLagMs)), drawn).toBeGreaterThanOrEqual(slowestMs(late));
  },
);

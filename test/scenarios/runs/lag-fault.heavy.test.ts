// The fault `lag` in timelines and scripts, and what a report says of it. Arrivals are fixed, so the expected counts are arithmetic.

import assert from "node:assert/strict";
import { renderReportPage, reportSchema } from "@kvorum/report";
import { defineScenario, type Report, runScenario, type ScenarioInput, type Stage } from "@kvorum/scenario";
import { runText } from "@kvorum/scenario/testing/run-text";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test, vi } from "vitest";

const [US, INDIA] = ["us-east-1", "ap-south-1"];
const WRITER = {
  clientRegion: US,
  ratePerSecond: 10,
  arrivals: "fixed",
  mix: { write: 100 },
  keys: { count: 1 },
} as const;
const READER = { ...WRITER, clientRegion: INDIA, mix: { eventualRead: 100 } } as const;

interface Setup {
  readonly replicationDelayMs?: number;
  readonly replicas?: readonly string[];
  /** Injected before the run. */
  readonly earlierLag?: number | "pause";
}

async function run(
  { play, ...settings }: Partial<ScenarioInput> & { play?: (stage: Stage) => Promise<void> },
  setup: Setup = {},
): Promise<Report> {
  const { replicationDelayMs = 0, replicas = ["b"], earlierLag } = setup;
  const regions = [
    { region: US, datacenters: ["a"] },
    { region: INDIA, datacenters: replicas, replicationDelayMs },
  ];
  const topology = createTopology({ name: "two", primaryRegion: US, regions }, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed: 1 });
  if (earlierLag !== undefined) {
    await cluster.inflict({ kind: "lag", datacenters: topology.regions[1]?.datacenters ?? [], lag: earlierLag });
  }
  const defined = defineScenario({ name: "lag", duration: "10s", workloads: [WRITER, READER], ...settings }, play);
  return reportSchema.parse(await runScenario({ ...defined, cluster, importScripts, command: "", version: "" }));
}

const lag = (delay: string, target = INDIA) => ({ kind: "lag", target, delay }) as const;
const answerOf = ({ answer = [] }: Report) => answer.map(({ text }) => text).join(" ");
const failuresOf = ({ checks }: Report) => checks.filter(({ ok }) => !ok).map((it) => `${it.name}: ${it.detail}`);
const timesOf = ({ faults }: Report) => faults.map((it) => [Math.round(it.atMs), Math.round(it.endedAtMs ?? -1)]);
const peakOf = ({ backlogs = [] }: Report) => Math.max(...backlogs.map(({ peakLagMs }) => peakLagMs));

test("lag: a report says how far the region fell behind, and what its clients saw meanwhile", async () => {
  const report = await run({ timeline: [{ at: "2050ms", for: "5s", fault: lag("pause") }] });
  expect(failuresOf(report)).toEqual([]);
  expect(report.warnings ?? []).toEqual([]);
  expect(timesOf(report)).toEqual([[2_050, 7_050]]);
  // The first held write is due within 100 ms, and one read may precede it.
  expect(peakOf(report)).toBeCloseTo(4_950, -2);
  const [clients] = report.lagPeriods?.map((it) => it.clients) ?? [];
  expect(clients).toMatchObject([{ region: INDIA, succeeded: 50, failed: 0, eventualReads: 50 }]);
  const stale = clients?.[0]?.staleMin;
  expect(stale).toBeOneOf([49, 50]);
  const counts = `During the lag, 0 of 50 operations in Mumbai failed, and ${stale} of 50 eventual reads returned stale data`;
  expect(answerOf(report)).toContain(`during paused replication in b. ${counts}`);
  expect(answerOf(report)).toContain("up to date as soon as the fault ended");
  expect(answerOf(report)).not.toMatch(/lacked|at risk/);
  expect(renderReportPage(report)).toContain(counts);
});

test("lag: the counts of a function's failures and stale reads equal its own tally", async () => {
  let missed = 0;
  const report = await run({
    timeline: [{ at: "0s", for: "4s", fault: lag("2s") }],
    workloads: [
      {
        kind: "function",
        name: "sign-up",
        clientRegion: INDIA,
        ratePerSecond: 1,
        arrivals: "fixed",
        run: async (kv, { number }) => {
          await kv.set(["user", number], "ada");
          // A round trip, after which a replica without a fault has the write.
          await kv.get(["settings"]);
          const { value } = await kv.get(["user", number], { consistency: "eventual" });
          if (value === null) {
            missed += 1;
            throw new Error("no such user");
          }
        },
      },
    ],
    expectations: [{ metric: "function.failed", workload: "sign-up", atMost: 4 }],
  });
  expect(failuresOf(report)).toEqual([]);
  // The last operation may read after the heal.
  expect(missed).toBeOneOf([3, 4]);
  expect(answerOf(report)).toContain(
    `${missed} of 4 operations in Mumbai failed, and ${missed} of ${missed} eventual reads returned stale data`,
  );
});

test("lag: of overlapping steps the latest is in effect, and their operations count once", async () => {
  const report = await run({
    timeline: [
      { at: "1050ms", for: "8s", fault: lag("1s") },
      { at: "3050ms", for: "3s", fault: lag("pause") },
    ],
  });
  expect(failuresOf(report)).toEqual([]);
  // The pause begins a second behind.
  expect(peakOf(report)).toBeCloseTo(3_950, -2);
  expect(report.lagPeriods).toMatchObject([{ fromMs: 1_050, toMs: 9_050, clients: [{ succeeded: 80 }] }]);
});

test("lag: a step without `for` ends with a heal, or with the load", async () => {
  const report = await run({
    timeline: [
      { at: "1s", fault: lag("pause", `relay:${INDIA}`) },
      { at: "3s", fault: { kind: "heal", target: INDIA } },
      { at: "4s", fault: lag("pause", "random-learner") },
      { at: "5s", fault: { kind: "heal" } },
      { at: "6s", fault: lag("pause") },
    ],
  });
  expect(failuresOf(report)).toEqual([]);
  expect(report.lagPeriods?.map(({ fromMs, toMs }) => [fromMs, toMs].map(Math.round))).toEqual([
    [1_000, 3_000],
    [4_000, 5_000],
    [6_000, 10_000],
  ]);
});

test("lag: its end and later steps do not wait for earlier writes to reach a cut-off region", async () => {
  const report = await run({
    timeline: [
      { at: "0s", for: "8s", fault: { kind: "partition", a: "b" } },
      { at: "1s", for: "1s", fault: lag("pause") },
      { when: { event: "behind" }, for: "1s", fault: { kind: "slow-disk", target: US, flushMs: 1 } },
    ],
  });
  expect(timesOf(report).slice(1)).toEqual([
    [1_000, 2_000],
    [1_000, 2_000],
  ]);
});

test("lag: random steps and random targets spare the voters", async () => {
  const report = await run({
    timeline: [
      { random: { until: "4s", count: 3, kinds: ["lag"], for: "200ms" } },
      { at: "5s", every: "300ms", times: 6, for: "100ms", fault: lag("1s", "random") },
      { at: "7s", every: "300ms", times: 6, for: "100ms", fault: lag("1s", "random-region") },
    ],
  });
  expect(failuresOf(report)).toEqual([]);
  expect(report.faults.map(({ target }) => target)).toEqual(Array(15).fill("b"));
});

const FAILOVER = { at: "1s", fault: { kind: "failover", to: INDIA } } as const;

test.for<NonNullable<ScenarioInput["timeline"]>[]>([
  [[{ at: "1s", fault: lag("pause", US) }]],
  [[{ at: "1s", fault: lag("2s", "a") }]],
  [[FAILOVER, { at: "8s", fault: lag("2s", "leader") }]],
  [[{ random: { until: "4s", count: 1, kinds: ["lag"], targets: { lag: ["a"] } } }]],
])("lag: a step that can name only voters is refused (%#)", async ([timeline = []]) => {
  await expect(run({ timeline })).rejects.toThrow(/cannot add lag to .* can only be a voter/);
});

test("lag: the former primary region can lag after a failover", async () => {
  const report = await run({
    duration: "15s",
    timeline: [FAILOVER, { at: "10s", for: "3s", fault: lag("pause", US) }],
  });
  expect(failuresOf(report)).toEqual([]);
  expect(report.lagPeriods).toMatchObject([{ regions: [US] }]);
});

test("lag: `behind` and `caught-up` count an injected lag, and ignore the topology's delay", async () => {
  const fault = { kind: "slow-disk", target: US, flushMs: 1 } as const;
  const report = await run(
    {
      timeline: [
        { when: { event: "behind", region: INDIA, entries: 15 }, fault },
        { when: "caught-up", fault },
        { at: "4s", for: "3s", fault: lag("pause") },
      ],
    },
    { replicationDelayMs: 2_000 },
  );
  expect(report.faults.map(({ atMs }) => Math.round(atMs / 500) * 500)).toEqual([4_000, 4_000, 7_000]);
});

test("lag: a script writes, pauses, writes and reads the first value", async () => {
  const report = await run({
    workloads: [],
    play: async (stage) => {
      const [writer, reader] = await Promise.all([stage.openClient(US), stage.openClient(INDIA)]);
      const read = async () => (await reader.get(["key"], { consistency: "eventual" })).value;
      await writer.set(["key"], 1);
      await stage.inflict(lag("pause"));
      await writer.set(["key"], 2);
      await stage.until(3_000);
      assert.equal(await read(), 1);
      await stage.inflict({ kind: "heal" });
      await stage.until(3_100);
      assert.equal(await read(), 2);
    },
  });
  expect(failuresOf(report)).toEqual([]);
  expect(answerOf(report)).toContain("1 of 1 eventual read returned stale data");
});

test("lag: a job that failed in a pause gets its retry after the load", async () => {
  // The SDK logs every exception of a queue handler.
  using _ = vi.spyOn(console, "error").mockImplementation(() => {});
  const report = await run({
    duration: "2s",
    timeline: [{ at: "0s", fault: lag("pause") }],
    workloads: [],
    play: async (stage) => {
      const kv = await stage.openClient(INDIA);
      void kv.listenQueue(async () => {
        if ((await kv.get(["user"], { consistency: "eventual" })).value === null) {
          throw new Error("not here yet");
        }
      });
      await kv
        .atomic()
        .set(["user"], "ada")
        .enqueue("mail", { backoffSchedule: [20_000] })
        .commit();
    },
  });
  expect(failuresOf(report)).toEqual([]);
  expect(report.jobs).toMatchObject([{ failed: 0, functionMs: { count: 1 } }]);
});

test("lag: a link that is nearly full is not saturated because its receiver pauses", async () => {
  const report = await run({
    duration: "20s",
    workloads: [{ ...WRITER, ratePerSecond: 20, valueSizeBytes: 5_000 }],
    timeline: [
      { at: "0s", fault: { kind: "bandwidth", a: US, b: INDIA, bytesPerSecond: 110_000 } },
      { at: "3s", for: "14s", fault: lag("pause") },
    ],
  });
  expect(report.saturation).toEqual([]);
});

test("lag: one paused datacenter of two is a replica behind", async () => {
  const report = await run({ timeline: [{ at: "2s", for: "5s", fault: lag("pause", "c") }] }, { replicas: ["b", "c"] });
  expect(failuresOf(report)).toEqual([]);
  expect(answerOf(report)).toMatch(/^A replica in Mumbai fell behind .* During the lag, 0 of 50 operations/);
});

test("lag: a cluster that is already paused is refused, with the remedy", async () => {
  await expect(run({}, { earlierLag: "pause" })).rejects.toMatchObject({
    message: expect.stringMatching(/replication is paused at b/),
    remedy: expect.stringContaining("kvorum fault heal"),
  });
});

test("lag: a run names an earlier finite lag, allows for it, and leaves it", async () => {
  const watch = { kind: "watch", clientRegion: INDIA, ratePerSecond: 1, wakeUpWithin: "1s" } as const;
  const report = await run(
    { workloads: [WRITER, READER, watch], timeline: [{ at: "1s", for: "1s", fault: lag("pause") }] },
    { earlierLag: 3_000, replicas: ["b", "c"] },
  );
  expect(failuresOf(report)).toEqual([]);
  expect(report.conditions?.after).toEqual([expect.stringMatching(/late at b, c$/)]);
  expect(answerOf(report)).toMatch(/Injected or set before this run: writes are applied .* late at b, c\./);
});

test("lag: a sampled run refuses the fault", async () => {
  const scenario = {
    name: "large",
    duration: "1h",
    scale: 10,
    workloads: [WRITER],
    timeline: [{ at: "1s", fault: lag("2s") }],
  };
  const regions = [US, INDIA].map((region) => ({ region, datacenters: [`${region}-a`] }));
  await expect(runText(JSON.stringify(scenario), { name: "two", primaryRegion: US, regions })).rejects.toThrow(
    "a sampled run cannot estimate the lag fault of timeline[0]",
  );
});

test("slow-disk: the end of the later of two overlapping steps restores the earlier", async () => {
  const slowDisk = (flushMs: number) => ({ kind: "slow-disk", target: US, flushMs }) as const;
  const report = await run({
    duration: undefined,
    phases: [
      { name: "before", duration: "4s" },
      { name: "after", duration: "3s" },
    ],
    timeline: [
      { at: "0s", fault: slowDisk(10) },
      { at: "1s", for: "1s", fault: slowDisk(300) },
    ],
    expectations: [{ metric: "writeMs", region: US, phase: "after", percentile: "p50", above: 10, below: 100 }],
  });
  expect(failuresOf(report)).toEqual([]);
});

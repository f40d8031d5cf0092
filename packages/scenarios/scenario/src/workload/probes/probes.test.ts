import { createPrng, mustExist, parseRegion } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { afterEach, expect, test } from "vitest";
import { collectTraces } from "../../analysis/collect-traces.ts";
import { eventsOf, outagesFrom } from "../../analysis/outages.ts";
import { createPrediction, visibleShareAfter } from "../../analysis/predict-visibility.ts";
import { visibilityOf } from "../../analysis/visibility.ts";
import { AcknowledgedWrites } from "../../recording/acknowledged-writes.ts";
import { ClusterSampler } from "../../recording/cluster-sampler.ts";
import { RunRecorder } from "../../recording/run-recorder.ts";
import { planRun, type RunPlan } from "../../run-plan.ts";
import { timelineStepSchema } from "../../schema/timeline-schema.ts";
import { Timeline } from "../../timeline/timeline.ts";
import type { WorkloadContext } from "../workload-driver.ts";
import { AvailabilityProbe } from "./availability-probe.ts";
import { VisibilityProbe } from "./visibility-probe.ts";

const DEPLOY = mustExist(findPreset("deploy"), "the preset");
const NEVER = new AbortController().signal;
const clusters: Cluster[] = [];

afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster[Symbol.asyncDispose]()));
});

interface Setup {
  readonly cluster: Cluster;
  readonly context: WorkloadContext;
  readonly load: { readonly plan: RunPlan; readonly originAtMs: number };
}

/** A cluster and a probe's context, for a load of one phase. */
async function setUp(durationMs: number): Promise<Setup> {
  const cluster = await createSimCluster({ topology: DEPLOY, seed: 7, regionLeaseMs: null });
  clusters.push(cluster);
  const phases = [{ name: "measure", kind: "measure", durationMs, load: 1, recorded: true }] as const;
  const plan = planRun({ phases });
  const recorder = new RunRecorder(plan);
  const originAtMs = cluster.clock.nowMs();
  recorder.begin(originAtMs);
  const context: WorkloadContext = {
    clock: cluster.clock,
    recorder,
    writes: new AcknowledgedWrites(),
    random: createPrng(7, "probes"),
    primaryRegion: DEPLOY.primaryRegion,
    signal: NEVER,
    openClient: (request) => cluster.openClient({ ...request, timeoutMs: 5_000 }),
  };
  return { cluster, context, load: { plan, originAtMs } };
}

// Overhead beyond the links: a flush at the learner, one more hop if the SDK reads from the relay's sibling, and half
// of the polling interval.
test("visibility: probes on an idle cluster match the prediction from the links, within 3 ms", async () => {
  const { context, load, cluster } = await setUp(5_000);
  const { recorder } = context;
  for (const region of ["europe-west3", "asia-southeast1"]) {
    recorder.addRegion(parseRegion(region));
  }
  const probe = new VisibilityProbe({ windowMs: null, ratePerSecond: 4 }, context);
  await probe.prepare();
  await probe.run(load);
  probe.record();
  const statuses = await Promise.all(cluster.nodes.map((node) => node.status()));
  const leader = mustExist(statuses.find(({ role }) => role === "leader")?.datacenter, "a leader");
  const predict = createPrediction({ topology: DEPLOY, seed: 1, writerRegion: DEPLOY.primaryRegion, leader });
  for (const found of recorder.regions.filter(({ region }) => region !== DEPLOY.primaryRegion)) {
    const predicted = predict(found.region);
    expect(found.timeToVisible.count).toBe(20);
    const p50 = found.timeToVisible.percentileMs(50);
    expect(Math.abs(p50 - mustExist(predicted[predicted.length / 2], "a median"))).toBeLessThan(3);
    expect(visibilityOf(found, predict).at(-1)).toMatchObject({ measured: expect.any(Number) });
  }
  expect(visibleShareAfter([1, 2, 2, 5], 2)).toBe(0.75);
});

test("availability: a crash of the leader is one outage, split by the election, and attributed to the crash", async () => {
  const { context, load, cluster } = await setUp(8_000);
  const probe = new AvailabilityProbe({ everyMs: 50, timeoutMs: null }, context, cluster);
  await probe.prepare();
  const crash = { at: "2s", name: "crash", fault: { kind: "kill", target: "leader" } };
  const timeline = new Timeline({
    steps: [timelineStepSchema.parse(crash)],
    cluster,
    random: context.random,
  });
  timeline.begin(load.originAtMs);
  await Promise.all([probe.run(load), timeline.run(NEVER)]);
  await timeline.healAll();
  const measurements = await Promise.all(cluster.nodes.map((node) => node.takeFigures({ reset: false })));
  const events = eventsOf(measurements, load.originAtMs);
  const outages = outagesFrom(probe.samples, { region: "us-east4", events, faults: timeline.faults, unobserved: [] });
  expect(outages).toHaveLength(1);
  const { rtoMs, detectMs, electMs, firstCommitMs, fault } = mustExist(outages[0], "the outage");
  expect(fault).toBe("crash");
  expect((detectMs ?? 0) + (electMs ?? 0) + (firstCommitMs ?? 0)).toBeCloseTo(rtoMs ?? -1);
  expect(detectMs).toBeGreaterThan(0);
  expect(context.writes.count).toBe(probe.samples.filter(({ code }) => code === null).length);
});

test("availability: after a failover to a distant region, the write timeout adapts to it", async () => {
  const { context, load, cluster } = await setUp(15_000);
  const probe = new AvailabilityProbe({ everyMs: 50, timeoutMs: null }, context, cluster);
  await probe.prepare();
  const move = { at: "2s", name: "move", fault: { kind: "failover", to: "asia-southeast1" } };
  const timeline = new Timeline({ steps: [timelineStepSchema.parse(move)], cluster, random: context.random });
  timeline.begin(load.originAtMs);
  await Promise.all([probe.run(load), timeline.run(NEVER)]);
  expect(timeline.faults[0]?.failure).toBeNull();
  expect(probe.samples.slice(-100).map(({ code }) => code)).toEqual(Array.from({ length: 100 }, () => null));
  const outages = outagesFrom(probe.samples, {
    region: "us-east4",
    events: [],
    faults: timeline.faults,
    unobserved: [],
  });
  expect(outages.at(-1)).toMatchObject({ fault: "move", rtoMs: expect.any(Number) });
});

test("availability: a slow write fails, unless an explicit timeout allows it", async () => {
  const { context, load, cluster } = await setUp(10_000);
  const patient = new AvailabilityProbe(
    { clientRegion: "europe-west3", everyMs: 100, timeoutMs: 2_000 },
    context,
    cluster,
  );
  const hasty = new AvailabilityProbe(
    { clientRegion: "europe-west3", everyMs: 100, timeoutMs: null },
    context,
    cluster,
  );
  await Promise.all([patient.prepare(), hasty.prepare()]);
  const slow = { at: "2s", fault: { kind: "slow-link", a: "us-east4", b: "europe-west3", rttMs: 1_500 } };
  const timeline = new Timeline({ steps: [timelineStepSchema.parse(slow)], cluster, random: context.random });
  timeline.begin(load.originAtMs);
  await Promise.all([patient.run(load), hasty.run(load), timeline.run(NEVER)]);

  const outagesOf = ({ samples }: AvailabilityProbe) =>
    outagesFrom(samples, { region: "europe-west3", events: [], faults: timeline.faults, unobserved: [] }).length;
  expect([outagesOf(patient), outagesOf(hasty)]).toEqual([0, 1]);
});

test("sampler: a partitioned region falls behind", async () => {
  const { context, load, cluster } = await setUp(10_000);
  const probe = new AvailabilityProbe({ everyMs: 50, timeoutMs: null }, context, cluster);
  await probe.prepare();
  const sampler = new ClusterSampler({ cluster, plan: load.plan });
  const cut = { at: "3s", for: "5s", fault: { kind: "partition", a: "europe-west3" } };
  const timeline = new Timeline({ steps: [timelineStepSchema.parse(cut)], cluster, random: context.random });
  timeline.begin(load.originAtMs);
  const over = new AbortController();
  const sampling = sampler.run(load.originAtMs, over.signal);
  await Promise.all([probe.run(load), timeline.run(NEVER)]);
  over.abort();
  await sampling;
  const relay = mustExist(
    sampler.replicas.find(({ datacenter }) => datacenter.startsWith("europe-west3")),
    "a replica",
  );
  expect(relay.points.find(({ atMs }) => atMs >= 7_900)?.lagEntries).toBeGreaterThan(50);
  expect(relay.points[0]).toMatchObject({ atMs: 0, role: "learner" });
});

test("traces: a write is drawn from its client through the leader to every region, and once for each region that missed it", async () => {
  const { context, load, cluster } = await setUp(5_000);
  const probe = new AvailabilityProbe({ everyMs: 100, timeoutMs: null }, context, cluster);
  await probe.prepare();
  await Promise.all(cluster.nodes.map((node) => node.startAudit({ auditId: "run", prefixParts: 1, examplesMax: 10 })));
  const reader = await cluster.openClient({
    region: parseRegion("asia-southeast1"),
    name: "reader",
    timeoutMs: 5_000,
  });
  const other = await cluster.openClient({ region: parseRegion("europe-west3"), name: "other", timeoutMs: 5_000 });
  const writer = await cluster.openClient({ region: DEPLOY.primaryRegion, name: "writer", timeoutMs: 5_000 });
  const running = probe.run(load);
  const sentAtMs = cluster.clock.nowMs();
  const { versionstamp, datacentersDurable } = await writer.set(["cart", 1], "a");
  const ackedAtMs = cluster.clock.nowMs();
  const { clientId } = writer;
  context.writes.add({
    versionstamp,
    datacentersDurable,
    clientId,
    region: DEPLOY.primaryRegion,
    sentAtMs,
    ackedAtMs,
  });
  await Promise.all([reader, other].map((client) => client.get(["cart", 1], { consistency: "eventual" })));
  await running;
  const { spaceTimes, staleGroups, breaches } = await collectTraces(cluster, {
    ...load,
    writes: context.writes,
    isOfRun: () => true,
    clientNameOf: () => "a client of the test",
  });
  const [ordinary, ...missed] = spaceTimes;
  expect(ordinary?.places).toHaveLength(1 + cluster.nodes.length);
  expect(ordinary?.steps.map(({ atMs }) => atMs)).toEqual(
    ordinary?.steps.map(({ atMs }) => atMs).toSorted((a, b) => a - b),
  );
  expect(ordinary?.arrows.every(([from, to]) => from < to)).toBe(true);
  expect(staleGroups).toMatchObject([
    { region: "asia-southeast1", reads: 1, stale: 1 },
    { region: "europe-west3", reads: 1, stale: 1 },
  ]);
  expect(missed).toHaveLength(2);
  for (const { title, places } of missed) {
    expect(title).toContain("stale read");
    expect(new Set(places).size).toBe(1 + cluster.nodes.length + 1);
    expect(places).toHaveLength(1 + cluster.nodes.length + 1);
  }
  expect(breaches.map(({ readYourWrites, monotonicReads }) => [readYourWrites, monotonicReads])).toEqual([
    [0, 0],
    [0, 0],
  ]);
});

// Scaling with datacenters: writes by number of voters, and a region's lag by number of learners. Each size gets its
// own cluster.
import { LiveCluster, type TemporaryCluster } from "@kvorum/cluster";
import { DurationHistogram } from "@kvorum/measurements";
import { GROWTH_FULL_PLAN, GROWTH_QUICK_PLAN, KEYS, LEARNERS, VALUE_BYTES, VOTERS } from "../limits.ts";
import { startClusterProgram } from "../process/program-client.ts";
import { type BenchOptions, startCluster } from "../start-cluster.ts";
import type { GrowthCurve, GrowthPoint } from "./growth-curve.ts";
import { medianWindow } from "./median-window.ts";

/** Enough to saturate the leader with any number of followers. */
const BUSY_IN_FLIGHT = 64;

export async function measureVoters(options: BenchOptions): Promise<GrowthCurve> {
  const points: GrowthPoint[] = [];
  for (const voters of VOTERS) {
    options.onProgress(`writes with ${voters} voters`);
    await using cluster = await startCluster({ voters }, options);
    using client = startClusterProgram(cluster.record, options.interruption.signal);
    const { perSecond } = await medianWindow(
      client,
      { operation: "set", inFlight: BUSY_IN_FLIGHT, keys: KEYS },
      options,
    );
    points.push({ size: voters, value: perSecond });
  }
  return { name: `writes, ${BUSY_IN_FLIGHT} in flight`, against: "voters", unit: "per s", points };
}

/** From a commit at the only voter until a learner has applied it: the median over all learners, with one write at a time. */
export async function measureLearners(options: BenchOptions): Promise<GrowthCurve> {
  const plan = options.quick ? GROWTH_QUICK_PLAN : GROWTH_FULL_PLAN;
  const points: GrowthPoint[] = [];
  for (const learners of LEARNERS) {
    options.onProgress(`lag of a region with ${learners} learners`);
    await using cluster = await startCluster({ voters: 1, learners }, options);
    using client = startClusterProgram(cluster.record, options.interruption.signal);
    const write = { operation: "set", inFlight: 1, operationsMin: 0, keys: KEYS, valueBytes: VALUE_BYTES } as const;
    await client.measure({ ...write, durationMs: plan.warmupMs });
    await takeLag(cluster);
    await client.measure({ ...write, durationMs: plan.rounds * plan.windowMs });
    points.push({ size: learners, value: (await takeLag(cluster)).percentileMs(50) });
  }
  return { name: "lag of a region, p50", against: "learners", unit: "ms", points };
}

/** The lag of all entries since the last call. */
async function takeLag({ record }: TemporaryCluster): Promise<DurationHistogram> {
  await using cluster = new LiveCluster(record);
  const lag = new DurationHistogram();
  for (const { replicationLag } of await Promise.all(cluster.nodes.map((node) => node.takeFigures({ reset: true })))) {
    lag.addEncoded(replicationLag);
  }
  return lag;
}

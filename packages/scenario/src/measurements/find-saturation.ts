// Finds phases without a steady state: a link is full through the second half of the phase, and the replica behind it falls further
// and further behind. Neither sign suffices alone: a link is also full while a replica catches up, and lag also grows in a partition.
import { SATURATION_RULES } from "../limits.ts";
import type { Saturation } from "../report/report.ts";
import type { PlacedPhase } from "../schema/run-plan.ts";
import type { ClusterSampler } from "./cluster-sampler.ts";
import { type LinkInterval, trafficOf } from "./link-sampler.ts";

type Samples = Pick<ClusterSampler, "replicas" | "commits">;

interface LagSample {
  readonly atMs: number;
  readonly lagMs: number;
}

/** Of the recorded phases, the fastest growth first. */
export function findSaturation(run: {
  readonly phases: readonly PlacedPhase[];
  readonly intervals: readonly LinkInterval[];
  readonly samples: Samples;
}): readonly Saturation[] {
  const found = run.phases
    .filter(({ recorded }) => recorded)
    .flatMap((phase) => {
      const late = run.intervals.filter((interval) => interval.phase === phase.name && interval.half === "second");
      return [...Map.groupBy(trafficOf(late), ({ to }) => to)].flatMap(([to, inbound]) => {
        // An overloaded learner times out and switches between sources, so its inbound links count together.
        const percent = sumOf(inbound.map((link) => link.utilizationPercent));
        const rule = SATURATION_RULES.find(({ utilizationPercentMin }) => percent >= utilizationPercentMin);
        const growth = rule && lagGrowthMsPerSecond(lagSamplesOf(run.samples, to, phase), rule.riseMsMin);
        const { bytes: _bytes, ...busiest } = inbound.reduce((a, b) =>
          b.utilizationPercent > a.utilizationPercent ? b : a,
        );
        return growth === undefined ? [] : { ...busiest, phase: phase.name, lagGrowthMsPerSecond: growth };
      });
    });
  return found.toSorted((a, b) => b.lagGrowthMsPerSecond - a.lagGrowthMsPerSecond);
}

/** The backlog in entries, as the time that the leader takes to commit so many. */
function lagSamplesOf(samples: Samples, datacenter: string, { fromMs, durationMs }: PlacedPhase): readonly LagSample[] {
  const isInPhase = ({ atMs }: { readonly atMs: number }): boolean => atMs >= fromMs && atMs < fromMs + durationMs;
  const [first, last] = [samples.commits.find(isInPhase), samples.commits.findLast(isInPhase)];
  if (first === undefined || last === undefined || last.index <= first.index) {
    return [];
  }
  const msPerEntry = (last.atMs - first.atMs) / (last.index - first.index);
  const points = samples.replicas.find((replica) => replica.datacenter === datacenter)?.points ?? [];
  return points
    .filter(isInPhase)
    .flatMap(({ atMs, lagEntries }) => (lagEntries === null ? [] : { atMs, lagMs: lagEntries * msPerEntry }));
}

/** The least-squares slope; undefined unless the lag rises by `riseMsMin`, and is highest in the last third. */
function lagGrowthMsPerSecond(samples: readonly LagSample[], riseMsMin: number): number | undefined {
  const third = Math.floor(samples.length / 3);
  if (third === 0) {
    return undefined;
  }
  const [firstMs = 0, middleMs = 0, lastMs = 0] = [
    samples.slice(0, third),
    samples.slice(third, -third),
    samples.slice(-third),
  ].map((part) => meanOf(part.map(({ lagMs }) => lagMs)));
  if (lastMs < firstMs + riseMsMin || lastMs <= middleMs) {
    return undefined;
  }
  const centerMs = meanOf(samples.map(({ atMs }) => atMs));
  const covariance = sumOf(samples.map(({ atMs, lagMs }) => (atMs - centerMs) * lagMs));
  const variance = sumOf(samples.map(({ atMs }) => (atMs - centerMs) ** 2));
  return Math.round((10_000 * covariance) / variance) / 10;
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

function meanOf(values: readonly number[]): number {
  return sumOf(values) / values.length;
}

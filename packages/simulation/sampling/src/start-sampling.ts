// Implements the runner's two ports. docs/internals/sampling.md has the design.
import { formatMs } from "@kvorum/base";
import { DEFAULT_SETTINGS } from "@kvorum/replica";
import type {
  Findings,
  LoadPort,
  MetricContext,
  ResultsPort,
  RunPlan,
  SampledLoadOptions,
} from "@kvorum/scenario/internals";
import { createLatencyMatrix, type Topology } from "@kvorum/wan";
import { estimateMetrics } from "./estimates/estimate-metrics.ts";
import { estimateTimeAbove } from "./estimates/estimate-time-above.ts";
import { SampledRun } from "./estimates/sampled-run.ts";
import { SampledLoad } from "./load/sampled-load.ts";

export function startSampling(options: SampledLoadOptions): LoadPort {
  const load = new SampledLoad(options);
  return {
    listener: load.runner,
    fraction: () => load.fraction,
    run: () => load.run(),
    finish: () => load.finish(),
    estimate: (context) => (load.isPartial ? resultsOf(load, options.cluster.topology, context) : null),
  };
}

function resultsOf(load: SampledLoad, topology: Topology, context: MetricContext): ResultsPort {
  const { findings } = context;
  const run = new SampledRun({ ...findings, load, isLossy: isLossy(topology, findings) });
  const metrics = estimateMetrics(run, context);
  return {
    scale: Math.ceil(findings.plan.totalMs / load.simulatedMs),
    metrics,
    warnings: samplingWarnings(load, findings.plan),
    timeAbove: (query) => estimateTimeAbove(run, query),
  };
}

function isLossy(topology: Topology, { links, faults }: Findings): boolean {
  const { settings } = createLatencyMatrix(topology);
  return links.some(({ from, to }) => settings(from, to).lossPercent > 0) || faults.some(({ kind }) => kind === "loss");
}

function samplingWarnings(
  { simulatedMs, runner, blocks, backlogs }: SampledLoad,
  { totalMs }: RunPlan,
): readonly string[] {
  const reads = runner.hasSampledReads ? " and a sample of the reads" : " and read";
  const isCompacted = backlogs.points.some(({ replicas }) =>
    replicas.some(({ bytes, capacityBytes }) => capacityBytes === 0 && bytes > DEFAULT_SETTINGS.logKeptBytesMax / 4),
  );
  return [
    `Sampled run: ${formatMs(simulatedMs)} of ${formatMs(totalMs)} were simulated, with every write${reads}. ` +
      "Results are at full size, with the range in which a run of every operation would have them.",
    ...(blocks.some(({ isOverloaded }) => isOverloaded)
      ? ["Client operations were piling up, so latencies and failures in that period are known only from below."]
      : []),
    ...(isCompacted
      ? [
          "Whether a disconnected replica needs a snapshot depends on when the log was last compacted. The ranges do not cover the other case.",
        ]
      : []),
  ];
}

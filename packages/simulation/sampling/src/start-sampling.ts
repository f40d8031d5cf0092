// Implements the runner's two ports. docs/internals/sampling.md has the design.

import { formatMs } from "@kvorum/base";
import {
  type Findings,
  type LoadPort,
  type MetricContext,
  type ResultsPort,
  type SampledLoadOptions,
  unionOf,
} from "@kvorum/scenario/internals";
import { createLatencyMatrix, type Topology } from "@kvorum/wan";
import { estimateMetrics } from "./estimates/estimate-metrics.ts";
import { estimateTimeAbove } from "./estimates/estimate-time-above.ts";
import { SampledRun } from "./estimates/sampled-run.ts";
import type { Interval } from "./load/sample.ts";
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
  const run = new SampledRun({
    ...findings,
    load,
    machine: topology.machine,
    lossyTimes: lossyTimesOf(topology, findings),
  });
  const metrics = estimateMetrics(run, context);
  return {
    scale: Math.ceil(run.endMs / load.simulatedMs),
    metrics,
    warnings: warningsOf(run),
    timeAbove: (query) => estimateTimeAbove(run, query),
  };
}

function lossyTimesOf(topology: Topology, { links, faults }: Findings): readonly Interval[] {
  const { settings } = createLatencyMatrix(topology);
  return links.some(({ from, to }) => settings(from, to).lossPercent > 0)
    ? [{ fromMs: 0, toMs: Infinity }]
    : unionOf(
        faults.flatMap(({ kind, atMs, endedAtMs }) =>
          kind === "loss" || kind === "drop-messages" ? { fromMs: atMs, toMs: endedAtMs ?? Infinity } : [],
        ),
      );
}

function warningsOf({ load, plan, endMs, limits, shifts, lossyTimes }: SampledRun): readonly string[] {
  const { simulatedMs, runner, demand, keys } = load;
  const reads = runner.hasSampledReads ? " and a sample of the reads" : " and read";

  return [
    `Sampled run: ${formatMs(simulatedMs)} of ${endMs < plan.totalMs ? "the first " : ""}${formatMs(endMs)} were simulated, with every write${reads}. ` +
      "Results are at full size, with the range in which a run of every operation would have them.",
    ...limits.lines,
    ...shifts.lines,
    ...(lossyTimes.length > 0
      ? ["Maximums and peaks are lower bounds: packets are lost, and a retransmission can take any time."]
      : []),
    ...(demand.writes.some(({ kind }) => kind === "transaction")
      ? ["The highest percentiles of transactionMs are lower bounds: the sample may have missed a conflict."]
      : []),
    ...(demand.workloads.every((it) => keys.isRandom(it.keys.prefix))
      ? []
      : [
          "Stale reads are only bounded: reads of the latest keys follow the writes, which no fixed probability describes.",
        ]),
  ];
}

// What only a sampled run needs. The runner loads it on demand, which keeps it out of the playground's first download.
import { SampledRun } from "../estimates/sampled-run.ts";
import { SampledLoad } from "../sampling/sampled-load.ts";
import { estimateMetrics } from "./estimate-metrics.ts";

export interface SamplingCode {
  readonly SampledLoad: typeof SampledLoad;
  readonly SampledRun: typeof SampledRun;
  readonly estimateMetrics: typeof estimateMetrics;
}

export const SAMPLING_CODE: SamplingCode = { SampledLoad, SampledRun, estimateMetrics };

export type { BenchReport, BenchRow } from "./bench-row.ts";
export { runEmbeddedBench } from "./embedded/run-embedded-bench.ts";
export { growthReport } from "./growth/growth-curve.ts";
export { growthPage } from "./growth/growth-page.ts";
export { type GrowthBenchOptions, runGrowthBench } from "./growth/run-growth-bench.ts";
export { runKvConnectBench } from "./kv-connect/run-kv-connect-bench.ts";
export { runBench } from "./run-bench.ts";
export { runBulkBench } from "./run-bulk-bench.ts";
export { runTlsBench } from "./run-tls-bench.ts";

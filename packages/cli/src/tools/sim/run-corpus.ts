// Runs a range of seeds in parallel. Apart from its wall time the result does not depend on the number of workers.

import type { SeedSummary, SeedTask } from "@kvorum/fault-search/corpus";
import {
  addCorpus,
  type Corpus,
  corpusFromSeed,
  countSeeds,
  EMPTY_CORPUS,
  type SeedRange,
} from "@kvorum/fault-search/corpus";
import type { CliContext } from "../../frame/cli-context.ts";
import { WorkerPool } from "../../frame/worker-pool.ts";

/** Progress lines of `sim --seeds` when stderr is not a terminal: enough to follow, few enough for a CI log. */
const SIM_PROGRESS_LINES = 20;

export interface CorpusOptions {
  readonly seeds: SeedRange;
  readonly jobs: number;
  readonly taskOf: (seed: number) => SeedTask;
  readonly signal: AbortSignal;
}

/** Writes progress and each failure to stderr as it occurs. After an abort it says where to resume, and throws. */
export async function runCorpus(context: CliContext, { seeds, jobs, taskOf, signal }: CorpusOptions): Promise<Corpus> {
  const { stderr, errorPaint, progress } = context;
  const total = countSeeds(seeds);
  const seedsPerUpdate = stderr.isTty ? 1 : Math.ceil(total / SIM_PROGRESS_LINES);
  const pending = new Set(Array.from({ length: total }, (_, i) => seeds.first + i));
  const startAtMs = performance.now();
  let corpus = EMPTY_CORPUS;
  const status = (): string =>
    `seeds ${seeds.first}..${seeds.last}: ${corpus.runs} of ${total} done, ${corpus.failed.length} failed`;
  progress.show(status(), 0);
  await using pool = new WorkerPool<SeedTask, SeedSummary>({
    module: new URL("./sim-worker.ts", import.meta.url),
    workersMax: jobs,
  });
  await pool
    .run({
      tasks: [...pending].map(taskOf),
      signal,
      describe: ({ seed }) => `seed ${seed}`,
      onResult: ({ seed }, summary) => {
        pending.delete(seed);
        corpus = addCorpus(corpus, corpusFromSeed(summary));
        if (summary.failure !== null) {
          progress.clear();
          stderr.write(`${errorPaint.bad("✗")} ${summary.failure.split("\n", 1)[0]}\n`);
        }
        if (corpus.runs % seedsPerUpdate === 0) {
          progress.show(status(), corpus.runs / total);
        }
      },
    })
    .finally(() => progress.clear());
  const [next] = pending;
  if (next !== undefined) {
    stderr.write(`${status()}; resume with --seeds ${next}..${seeds.last}\n`);
    signal.throwIfAborted();
  }
  return { ...corpus, wallMs: performance.now() - startAtMs };
}

// Running seeds, as `kvorum sim` does it: one, a range, or a shard of a range.

import { execFileSync } from "node:child_process";
import { createReadStream, existsSync, mkdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, relative, resolve } from "node:path";
import { setImmediate } from "node:timers/promises";
import { counted, KvorumError, shellWord } from "@kvorum/base";
import { loadTopology } from "@kvorum/cluster";
import {
  CORPUS_PROBES,
  decodeRegression,
  describeStep,
  describeTopology,
  drawRunPlan,
  encodeHistory,
  encodeRegression,
  type RunPlan,
  type RunResult,
  run,
  SEQUENCE_PROBES,
  type ShrunkRun,
  shrinkRun,
} from "@kvorum/fault-search";
import {
  createShardResult,
  describeShard,
  type FoundShard,
  findShardResult,
  mergeShards,
  probesMissedBy,
  runTimed,
  type SeedRange,
  type SeedTask,
  type Shard,
  seedsOfShard,
  summarizeSeed,
} from "@kvorum/fault-search/corpus";
import { RUN_MINUTES_DEFAULT } from "@kvorum/fault-search/limits";
import { KVORUM_DIRECTORY, readTextFile, resolveOutputPath, writeOutputFile } from "@kvorum/runtime/files";
import type { CliContext } from "../../frame/cli-context.ts";
import { Interruption } from "../../frame/interruption.ts";
import { type OutputOptions, runCommand, runInterruptible } from "../../frame/run-command.ts";
import { readUtf8Lines } from "../../input/read-utf8.ts";
import { SHRINK_MS_MAX } from "../../limits.ts";
import { VERSION } from "../../version.ts";
import { runCorpus } from "./run-corpus.ts";
import { reportCorpus, reportSeed, type SimReport } from "./sim-report.ts";

/** The name of standard input among files. */
const STANDARD_INPUT = "-";

export interface SimOptions extends OutputOptions {
  readonly seed?: number;
  readonly seeds?: SeedRange;
  readonly jobs?: number;
  readonly shard?: Shard;
  /** True: no files were named. */
  readonly merge?: readonly string[] | true;
  readonly minutes?: number;
  readonly topology?: string;
  readonly operator?: boolean;
  readonly operationLog?: string;
  readonly shrink?: boolean;
  readonly replay?: string;
}

const SEED_DEFAULT = 1;
const MS_PER_MINUTE = 60_000;
/** The directory of regression test cases; an installed kvorum has none. */
const REGRESSIONS_DIRECTORY = join(KVORUM_DIRECTORY, "test", "fuzz", "regressions");

export async function runSimCommand(context: CliContext, options: SimOptions): Promise<void> {
  const { seeds } = options;
  if (seeds === undefined) {
    // A single run never yields to the event loop, so Ctrl-C must keep its default action.
    return runCommand(context, options, () => simulate(context, options));
  }
  await runInterruptible(context, options, ({ signal }) => runRange(context, options, seeds, signal));
}

function simulate(context: CliContext, options: SimOptions): Promise<SimReport> {
  if (options.merge !== undefined) {
    return mergeFiles(context, options.merge === true ? [STANDARD_INPUT] : options.merge);
  }
  if (options.jobs !== undefined) {
    throw new KvorumError("invalid_argument", "--jobs needs --seeds: a single seed runs on one core");
  }
  if (options.shard !== undefined) {
    throw new KvorumError("invalid_argument", "--shard needs --seeds, the range that all shards share");
  }
  return runOne(context, options);
}

async function runOne(context: CliContext, options: SimOptions): Promise<SimReport> {
  const plan =
    options.replay === undefined
      ? drawRunPlan({ ...planSettingsOf(context, options), seed: options.seed ?? SEED_DEFAULT })
      : decodeRegression(readTextFile(resolve(context.directory, options.replay), options.replay), options.replay).plan;
  const timed = await runTimed(plan);
  const { result } = timed;
  if (options.shrink && result.outcome !== "ok") {
    return shrinkAndSave(context, result);
  }
  if (options.operationLog !== undefined) {
    await writeOutputFile(resolveOutputPath(context.directory, options.operationLog), encodeHistory(result));
  }
  const replay =
    options.replay === undefined
      ? replayCommand(options, plan.seed)
      : `npx kvorum sim --replay ${shellWord(options.replay)}`;
  return reportSeed(summarizeSeed(timed, replay), { paint: context.paint, commit: findCommit() });
}

/** Saves the shortest test case with the same failure as a regression test, and reports that run. */
async function shrinkAndSave(context: CliContext, failed: RunResult): Promise<SimReport> {
  const startAtMs = performance.now();
  const { regression, result, runs, isCutShort } = await shrinkInTime(context, failed);
  const wallMs = performance.now() - startAtMs;
  const directory = existsSync(join(KVORUM_DIRECTORY, "test")) ? REGRESSIONS_DIRECTORY : context.directory;
  mkdirSync(directory, { recursive: true });
  const name = `${regression.judge.replaceAll(" ", "-")}-${regression.plan.seed}.json`;
  const file = join(directory, name);
  await writeOutputFile(file, encodeRegression(regression));
  const replay = `npx kvorum sim --replay ${shellWord(relative(context.directory, file))}`;
  const report = reportSeed(summarizeSeed({ result, wallMs }, replay), { paint: context.paint, commit: findCommit() });
  const { topology } = regression.plan;
  const shrunk = `  shrunk in ${runs} runs to ${describeSize(regression.plan)}; ${describeTopology(topology)}\n`;
  const more = isCutShort ? `  shrinking is incomplete; to continue: ${replay} --shrink\n` : "";
  return {
    document: { ...report.document, regression: file, shrinkRuns: runs, shrinkCutShort: isCutShort },
    text: report.text + shrunk + more,
    exitCode: report.exitCode,
  };
}

/** Returns the shortest test case so far on timeout or Ctrl-C. */
async function shrinkInTime(context: CliContext, failed: RunResult): Promise<ShrunkRun> {
  using interruption = new Interruption();
  const { progress } = context;
  const startAtMs = performance.now();
  const shrunk = await shrinkRun(failed, {
    shouldContinue: async ({ plan, runs }) => {
      const timeShare = (performance.now() - startAtMs) / SHRINK_MS_MAX;
      const left = `${describeSize(plan)} left`;
      progress.show(context.stderr.isTty ? `${runs} runs: ${left}` : left, Math.min(timeShare, 1));
      // Runs await only promises: yield to the event loop so that signals are handled.
      await setImmediate();
      return timeShare < 1 && !interruption.signal.aborted;
    },
  });
  progress.clear();
  return shrunk;
}

function describeSize({ faults, workloads, sequence }: RunPlan): string {
  return sequence === undefined
    ? `${faults.length} faults, ${workloads.length} workloads`
    : `${counted(sequence.steps.length, "step")} (${sequence.steps.map(describeStep).join("; ")})`;
}

async function runRange(
  context: CliContext,
  options: SimOptions,
  seeds: SeedRange,
  signal: AbortSignal,
): Promise<SimReport> {
  const { paint } = context;
  const { shard, minutes = RUN_MINUTES_DEFAULT, topology = null } = options;
  const commit = findCommit();
  const settings = planSettingsOf(context, options);
  const corpus = await runCorpus(context, {
    seeds: shard === undefined ? seeds : seedsOfShard(seeds, shard),
    jobs: options.jobs ?? availableParallelism(),
    taskOf: (seed) => ({ ...settings, seed, replay: replayCommand(options, seed) }),
    signal,
  });
  if (shard === undefined) {
    return reportCorpus(corpus, probesMissedBy(corpus, options.operator ? SEQUENCE_PROBES : CORPUS_PROBES), {
      paint,
      commit,
    });
  }
  const firstTraceHash = (await run(drawRunPlan({ ...settings, seed: seeds.first }))).traceHash;
  const whole = { seeds, shards: shard.count, minutes, topology, commit, firstTraceHash };
  // Another shard may have hit the probes that this one missed: the merge checks that.
  return {
    ...reportCorpus(corpus, [], { paint, commit }),
    document: createShardResult({ index: shard.index, whole, corpus }),
  };
}

async function mergeFiles(context: CliContext, files: readonly string[]): Promise<SimReport> {
  const { whole, corpus, doubled } = mergeShards(await readShards(context.directory, files));
  for (const shard of doubled) {
    context.stderr.write(`duplicated with the same result, counted once: ${describeShard(shard)}\n`);
  }
  return reportCorpus(corpus, probesMissedBy(corpus), { paint: context.paint, commit: whole.commit });
}

function planSettingsOf(
  context: CliContext,
  options: SimOptions,
): Pick<SeedTask, "safetyMs" | "topology" | "isSequence"> {
  return {
    isSequence: options.operator ?? false,
    safetyMs: (options.minutes ?? RUN_MINUTES_DEFAULT) * MS_PER_MINUTE,
    ...(options.topology === undefined ? {} : { topology: loadTopology(context.directory, options.topology) }),
  };
}

function replayCommand({ minutes, topology, operator }: SimOptions, seed: number): string {
  const options = [
    ...(operator ? [" --operator"] : []),
    ...(minutes === undefined ? [] : [` --minutes ${minutes}`]),
    ...(topology === undefined ? [] : [` --topology ${shellWord(topology)}`]),
  ];
  return `npx kvorum sim --seed ${seed}${options.join("")}`;
}

/**
 * Identifies the code version, without which a seed is not reproducible.
 * The commit in a clone, the version anywhere else.
 */
function findCommit(): string {
  // An installed kvorum may be inside an application's repository.
  if (!existsSync(join(KVORUM_DIRECTORY, ".git"))) {
    return `v${VERSION}`;
  }
  try {
    const args = ["describe", "--always", "--dirty"];
    return execFileSync("git", args, {
      cwd: KVORUM_DIRECTORY,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    // No git on this machine.
    return `v${VERSION}`;
  }
}

/** @throws KvorumError invalid_argument — a file cannot be read, or a result in it is damaged */
async function readShards(directory: string, files: readonly string[]): Promise<readonly FoundShard[]> {
  if (files.includes(STANDARD_INPUT) && process.stdin.isTTY) {
    throw new KvorumError("invalid_argument", "--merge needs files, or the shards' output piped into it");
  }
  const found: (readonly FoundShard[])[] = [];
  for (const file of files) {
    const isPiped = file === STANDARD_INPUT;
    const source = isPiped ? process.stdin : createReadStream(resolve(directory, file));
    found.push(await shardsIn(source, isPiped ? "standard input" : file));
  }
  return found.flat();
}

async function shardsIn(source: AsyncIterable<Uint8Array>, name: string): Promise<readonly FoundShard[]> {
  const shards: FoundShard[] = [];
  let lineNumber = 0;
  try {
    for await (const line of readUtf8Lines(source, name)) {
      lineNumber += 1;
      const shard = findShardResult({ line, place: `${name}:${lineNumber}` });
      if (shard !== undefined) {
        shards.push(shard);
      }
    }
  } catch (cause) {
    if (cause instanceof KvorumError) {
      throw cause;
    }
    throw new KvorumError("invalid_argument", `${name} cannot be read: ${KvorumError.from(cause).message}`, { cause });
  }
  return shards;
}

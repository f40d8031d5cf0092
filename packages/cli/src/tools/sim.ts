// kvorum sim: whole clusters in virtual time, with faults, on a seed.
import { RUN_MINUTES_MAX } from "@kvorum/fault-search/limits";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import {
  CliCommand,
  integerBetween,
  numberBetween,
  operationLogOption,
  parseShard,
  seedOption,
  seedsOption,
} from "../input/options.ts";
import { SIM_JOBS_MAX } from "../limits.ts";
import type { SimOptions } from "./sim/run-seeds.ts";

export function createSimCommand(context: CliContext): Command {
  return new CliCommand("sim")
    .description("test kvorum itself by deterministic simulation with random faults; a seed reproduces its run")
    .addOption(seedOption())
    .addOption(seedsOption("every seed of a range A..B").conflicts(["seed", "operationLog", "shrink", "replay"]))
    .option("--jobs <count>", "seeds to run in parallel (default: one per core)", integerBetween(1, SIM_JOBS_MAX))
    .addOption(
      new Option(
        "--shard <index/count>",
        "run one shard of --seeds, counted from 0; pass its --json output to --merge",
      ).argParser(parseShard),
    )
    .addOption(
      new Option("--merge [files...]", "merge the results of all shards, from files or piped logs").conflicts([
        "seed",
        "seeds",
        "jobs",
        "shard",
        "minutes",
        "topology",
        "operationLog",
        "shrink",
        "replay",
      ]),
    )
    .addOption(
      new Option("--minutes <minutes>", "virtual minutes of fault injection per seed").argParser(
        numberBetween(0.01, RUN_MINUTES_MAX),
      ),
    )
    .option("--topology <name>", "a preset or a YAML file (default: random per seed)")
    .addOption(
      new Option(
        "--operator",
        "draw sequences of an operator's commands and host events, in place of workloads and faults",
      ).conflicts(["minutes", "topology", "operationLog", "shard", "merge", "replay"]),
    )
    .addOption(operationLogOption())
    .option(
      "--shrink",
      "minimize a failing run for up to two minutes, and write it to test/fuzz/regressions or the current directory",
    )
    .addOption(
      new Option("--replay <file>", "replay a test case that --shrink wrote").conflicts([
        "seed",
        "topology",
        "minutes",
      ]),
    )
    .sharedOptions("json")
    .examples(
      "kvorum sim --seed 11",
      "kvorum sim --seeds 1..200 --jobs 4",
      "kvorum sim --seeds 1..200 --shard 0/4 --json",
      "kvorum sim --seed 7 --topology deploy",
      "kvorum sim --operator --seeds 1..200",
    )
    .addHelpText(
      "after",
      "\nExit codes: 129 a guarantee was violated, 128 no progress after all faults were healed, 127 a crash.\n",
    )
    .action(async (options: SimOptions) => {
      const { runSimCommand } = await import("./sim/run-seeds.ts");
      await runSimCommand(context, options);
    });
}

// kvorum sim: whole clusters in virtual time, with faults, on a seed.
import { RUN_MINUTES_MAX } from "@kvorum/simulator/limits";
import { Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { examplesText, integerBetween, jsonOption, numberBetween, seedOption, seedsOption } from "../input/options.ts";
import { SIM_JOBS_MAX } from "../limits.ts";
import { parseShard } from "../simulation/shard.ts";
import type { SimOptions } from "../simulation/sim-command.ts";

export function createSimCommand(context: CliContext): Command {
  return new Command("sim")
    .description("run clusters in virtual time with faults and clients, and judge what happens; one seed is one run")
    .addOption(seedOption())
    .addOption(seedsOption("every seed of a range A..B").conflicts(["seed", "history", "shrink", "replay"]))
    .option("--jobs <count>", "seeds to run in parallel (default: one per core)", integerBetween(1, SIM_JOBS_MAX))
    .addOption(
      new Option(
        "--shard <index/count>",
        "run one part of --seeds, counted from 0; --merge takes its --json",
      ).argParser(parseShard),
    )
    .addOption(
      new Option(
        "--merge [files...]",
        "make one result of all shards, from files or from logs that are piped in",
      ).conflicts(["seed", "seeds", "jobs", "shard", "minutes", "topology", "history", "shrink", "replay"]),
    )
    .addOption(
      new Option("--minutes <minutes>", "virtual time per seed in which anything may fail").argParser(
        numberBetween(0.01, RUN_MINUTES_MAX),
      ),
    )
    .option("--topology <name>", "a preset or a YAML file (default: each seed draws its own)")
    .option("--history <file>", "write what clients asked and were told, one JSON line per event")
    .option(
      "--shrink",
      "make a failing run's story as short as two minutes allow, and write it to test/fuzz/regressions, or here",
    )
    .addOption(
      new Option("--replay <file>", "run a story that --shrink wrote").conflicts(["seed", "topology", "minutes"]),
    )
    .addOption(jsonOption())
    .addHelpText(
      "after",
      examplesText(
        "kvorum sim --seed 11",
        "kvorum sim --seeds 1..200 --jobs 4",
        "kvorum sim --seeds 1..200 --shard 0/4 --json",
        "kvorum sim --seed 7 --topology deploy",
      ),
    )
    .addHelpText(
      "after",
      "\nExit codes: 129 a promise was broken, 128 stuck after everything was healed, 127 a crash.\n",
    )
    .action(async (options: SimOptions) => {
      const { runSimCommand } = await import("../simulation/sim-command.ts");
      await runSimCommand(context, options);
    });
}

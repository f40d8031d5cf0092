// kvorum sweep: a scenario over many values of its settings.
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { lagOption } from "../input/lag-option.ts";
import { CliCommand, collect, integerBetween, scenarioTopologyOption, seedsOption } from "../input/options.ts";
import { REPLICA_REGIONS_MAX } from "../limits.ts";
import type { SweepOptions } from "./sweep/run-sweep.ts";

const CI_TEXT = `
A sweep writes sweep.html, sweep.csv and sweep.json to --out. A point that fails
is a result, so the exit code is 0. It is 1 if the script also fails without what
the sweep varies, if a point fails with --strict, or if the sweep is interrupted.`;

const PATHS_TEXT = `
A path names a field of the scenario file or its topology:
  workloads.0.ratePerSecond    workloads.*.valueSizeBytes    duration    topology.profile.lossPercent
  topology.links.us-east4:asia-southeast1.bandwidthBytesPerSecond
The paths lag and lag.REGION mean the same as --lag.`;

export function createSweepCommand(context: CliContext): Command {
  return new CliCommand("sweep")
    .description("run a scenario over a range of settings, to plot a metric, find where a check fails or rank regions")
    .argument("<scenario>", "a file in YAML or TypeScript, or the name of one in scenarios/")
    .option("--vary <path=values>", "a list a,b,c, a range LOW..HIGH or LOW..HIGH:STEP; twice for a grid", collect)
    .addOption(
      new Option(
        "--find <path=low..high>",
        "search for the value at which the scenario fails or saturates; `lag` needs no range",
      ).conflicts(["vary", "placement"]),
    )
    .option("--placement [regions]", "rank primary regions a,b,c (default: those with datacenters or clients)")
    .addOption(
      new Option(
        "--replicas <number>",
        "with --placement: rank combinations of a primary region and this many replica regions, chosen by default from the topology's latency table or its cloud",
      )
        .argParser(integerBetween(0, REPLICA_REGIONS_MAX))
        .conflicts(["vary", "find"]),
    )
    .addOption(scenarioTopologyOption())
    .addOption(lagOption())
    .addOption(seedsOption("the seeds of each point, A..B (default: three on sim, one on live)"))
    .addOption(
      new Option("--on <clock>", "sim: virtual time, on all cores; live: processes, one run at a time")
        .choices(["sim", "live"])
        .default("sim"),
    )
    .option("--out <dir>", "output directory for the sweep's files (default: reports/NAME-sweep)")
    .option("--strict", "exit with 1 if a point fails under any seed; an inconclusive check counts as failed")
    .sharedOptions("json")
    .addHelpText("after", PATHS_TEXT)
    .addHelpText("after", CI_TEXT)
    .examples(
      "kvorum sweep thin-link --vary workloads.0.ratePerSecond=25,50,90,110",
      "kvorum sweep thin-link --find workloads.0.ratePerSecond=25..150",
      "kvorum sweep checkout.ts --find lag",
      "kvorum sweep replication-lag --placement",
      "kvorum sweep southern-users --placement --replicas 2",
    )
    .action(async (name: string, options: SweepOptions) => {
      const { runInScriptRuntime } = await import("./run/script-runtime.ts");
      await runInScriptRuntime(context, [name], async (own) => {
        const { runSweepCommand } = await import("./sweep/run-sweep.ts");
        await runSweepCommand(own, name, options);
      });
    });
}

// kvorum demo: a cluster, the replication-lag scenario, a report; needs nothing and leaves nothing running.
import { shellWord } from "@kvorum/base";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import type { OutputOptions } from "../frame/run-command.ts";
import { CliCommand, processesOption, seedOption, TOPOLOGY_HELP } from "../input/options.ts";

interface DemoOptions extends OutputOptions {
  readonly topology?: string;
  readonly processes?: number;
  readonly out?: string;
  readonly seed?: number;
}

/** Half as long as the built-in scenario. Every median still has at least 20 samples. */
const SHORT_RUN = ["warmup=1s", "duration=6s", "probes.timeToVisible.duration=2s"];

export function createDemoCommand(context: CliContext): Command {
  return new CliCommand("demo")
    .description("start a multi-region cluster, measure replication lag and write a report")
    .option("--topology <file or name>", `${TOPOLOGY_HELP} (default: deploy)`)
    .option("--out <dir>", "output directory for report.json and report.html (default: reports/replication-lag)")
    .addOption(processesOption())
    .addOption(seedOption())
    .sharedOptions("json")
    .examples(
      "kvorum demo",
      "kvorum demo --topology us-east-1,eu-central-1,ap-south-1",
      "kvorum demo --out reports/today --seed 7",
    )
    .action(async (options: DemoOptions) => {
      const { LAG_SCENARIO_FILE, runScenarioCommand } = await import("./run/run-file.ts");
      const seed = options.seed === undefined ? "" : ` --seed ${options.seed}`;
      const topology = options.topology === undefined ? "" : ` --topology ${shellWord(options.topology)}`;
      const processes = options.processes === undefined ? "" : ` --processes ${options.processes}`;
      const command = `npx kvorum demo${topology}${seed}${processes}`;
      await runScenarioCommand(context, { ...options, on: "live", file: LAG_SCENARIO_FILE, set: SHORT_RUN, command });
    });
}

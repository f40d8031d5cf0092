// kvorum demo: the default cluster, the replication-lag scenario, a report; needs nothing and leaves nothing running.
import { join } from "node:path";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import type { OutputOptions } from "../frame/run-command.ts";
import { CliCommand, seedOption } from "../input/options.ts";

interface DemoOptions extends OutputOptions {
  readonly out?: string;
  readonly seed?: number;
}

const SCENARIO_FILE = join(KVORUM_DIRECTORY, "scenarios", "replication-lag.yaml");

export function createDemoCommand(context: CliContext): Command {
  return new CliCommand("demo")
    .description("start seven datacenters in three regions, measure replication lag and write a report")
    .option("--out <dir>", "output directory for report.json and report.html (default: reports/replication-lag)")
    .addOption(seedOption())
    .sharedOptions("json")
    .examples("kvorum demo", "kvorum demo --out reports/today --seed 7")
    .action(async (options: DemoOptions) => {
      const { runScenarioCommand } = await import("../scenario/scenario-command.ts");
      const seed = options.seed === undefined ? "" : ` --seed ${options.seed}`;
      const command = `npx kvorum demo${seed}`;
      await runScenarioCommand(context, { ...options, on: "live", file: SCENARIO_FILE, command });
    });
}

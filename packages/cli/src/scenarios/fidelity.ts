// kvorum fidelity: how accurate simulated metrics are.
import { shellWord } from "@kvorum/base";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import type { OutputOptions } from "../frame/run-command.ts";
import { CliCommand, processesOption, seedOption } from "../input/options.ts";

interface FidelityOptions extends OutputOptions {
  readonly calibrate?: boolean;
  readonly machine?: string;
  readonly failOnDifference?: boolean;
  readonly processes?: number;
  readonly out?: string;
  readonly seed?: number;
}

export function createFidelityCommand(context: CliContext): Command {
  return new CliCommand("fidelity")
    .description("run a scenario on real processes and in simulation, and compare the distributions of lag and latency")
    .argument("[scenario]", "a file in YAML or TypeScript, or the name of one in scenarios/")
    .option("--out <dir>", "output directory for both reports and fidelity.json (default: reports/NAME-fidelity)")
    .addOption(
      new Option(
        "--calibrate",
        "instead, measure this machine with the scenario's topology (default: deploy), and write machine.yaml",
      ).conflicts(["machine", "failOnDifference", "seed", "processes"]),
    )
    .option("--machine <file>", "the machine profile for the simulated run (default: the topology's)")
    .option("--fail-on-difference", "exit with 1 if a simulated metric is outside its tolerance")
    .addOption(processesOption())
    .addOption(seedOption())
    .sharedOptions("json")
    .examples("kvorum fidelity --calibrate", "kvorum fidelity replication-lag --machine machine.yaml")
    .action(async (name: string | undefined, options: FidelityOptions, command: Command) => {
      if (name === undefined && !options.calibrate) {
        return command.error("error: missing required argument 'scenario'", { code: "commander.missingArgument" });
      }
      const { runInScriptRuntime } = await import("./run/script-runtime.ts");
      await runInScriptRuntime(context, name === undefined ? [] : [name], (own) => run(own, name, options));
    });
}

async function run(context: CliContext, name: string | undefined, options: FidelityOptions): Promise<void> {
  const { findScenario } = await import("@kvorum/scenario/find");
  if (options.calibrate || name === undefined) {
    const { runCalibrateCommand } = await import("./fidelity/calibrate.ts");
    await runCalibrateCommand(context, { ...options, file: name && findScenario(context.directory, name) });
    return;
  }
  const { runFidelityCommand } = await import("./fidelity/compare-clocks.ts");
  const file = findScenario(context.directory, name);
  const processes = options.processes === undefined ? "" : ` --processes ${options.processes}`;
  await runFidelityCommand(context, {
    ...options,
    file,
    command: `npx kvorum fidelity ${shellWord(name)}${processes}`,
  });
}

// kvorum scenario list | describe | check | new: manages the scenarios for kvorum run.
import { BUILT_IN_NAMES } from "@kvorum/scenario/find";
import { Argument, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand, scenarioTopologyOption, TOPOLOGY_HELP } from "../input/options.ts";
import type { NewScenarioOptions } from "./scenario/scenario-files.ts";

/** Files in scenario/templates/. They take precedence over the built-in scenarios of the same names. */
export const SCENARIO_TEMPLATES = ["bank", "failover", "lag", "leader-crash", "queue", "read-your-writes"];

// Scenario parsing is part of the runner; loaded on demand so that other commands start faster.
const load = () => import("./scenario/scenario-files.ts");

export function createScenarioCommand(context: CliContext): CliCommand {
  const scenario = new CliCommand("scenario").description("list, describe, validate and create scenarios");
  const commands = [
    createListCommand(context),
    createDescribeCommand(context),
    createCheckCommand(context),
    createNewCommand(context),
  ];
  for (const command of commands) {
    scenario.addCommand(command.sharedOptions("json"));
  }
  return scenario;
}

function createListCommand(context: CliContext): CliCommand {
  return new CliCommand("list")
    .description("list the built-in scenarios")
    .examples("kvorum scenario list")
    .action((options: OutputOptions) =>
      runCommand(context, options, async () => (await load()).listScenarios(context)),
    );
}

function createDescribeCommand(context: CliContext): CliCommand {
  return new CliCommand("describe")
    .description("show a scenario's purpose, workloads, faults and expectations")
    .addArgument(scenarioArgument("<scenario>"))
    .addOption(scenarioTopologyOption())
    .examples(
      "kvorum scenario describe replication-lag",
      "kvorum scenario describe cable-cut --topology eastus,japaneast",
    )
    .action(async (name: string, options: OutputOptions & { readonly topology?: string }) => {
      const { runInScriptRuntime } = await import("./run/script-runtime.ts");
      await runInScriptRuntime(context, [name], (own) =>
        runCommand(own, options, async () => {
          const { describeScenario } = await import("./scenario/describe-scenario.ts");
          return await describeScenario(own, name, options.topology);
        }),
      );
    });
}

function createCheckCommand(context: CliContext): CliCommand {
  return new CliCommand("check")
    .description("validate scenarios and report errors with line and column; exits with 2 on errors")
    .addArgument(scenarioArgument("<scenario...>"))
    .examples("kvorum scenario check scenarios/*.yaml")
    .action(async (names: readonly string[], options: OutputOptions) => {
      const { runInScriptRuntime } = await import("./run/script-runtime.ts");
      await runInScriptRuntime(context, names, (own) =>
        runCommand(own, options, async () => (await load()).checkScenarios(own, names)),
      );
    });
}

function createNewCommand(context: CliContext): CliCommand {
  return new CliCommand("new")
    .description("create NAME.yaml or the script NAME.ts, in scenarios/ if it exists, or else in the current directory")
    .argument(
      "<name>",
      "lower-case letters, digits and hyphens; with .ts or .mts, a script that measures replication lag",
    )
    .addOption(
      new Option("--template <name>", "a short template or a built-in scenario to start from")
        .choices([...new Set([...SCENARIO_TEMPLATES, ...BUILT_IN_NAMES])])
        .default("lag"),
    )
    .addOption(
      new Option("--from <profile>", "model the traffic in a profile.json of kvorum dev --out").conflicts("template"),
    )
    .option(
      "--topology <name>",
      `${TOPOLOGY_HELP}. The default is the preset deploy. ` +
        "With --from, it is the preset that has the same primary region as the profile",
    )
    .examples(
      "kvorum scenario new lag.ts --topology us-east-1,eu-central-1,ap-south-1",
      "kvorum scenario new my-failover --template failover",
      "kvorum scenario new my-cut --template region-partition --topology us-east-1,eu-west-1",
      "kvorum scenario new my-app --from profile.json",
    )
    .action((name: string, options: OutputOptions & NewScenarioOptions) =>
      runCommand(context, options, async () => (await load()).createScenario(context, { ...options, name })),
    );
}

function scenarioArgument(name: string): Argument {
  return new Argument(name, "a file in YAML or TypeScript, or the name of one in scenarios/");
}

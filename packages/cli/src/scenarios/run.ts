// kvorum run: a scenario file, on processes or on virtual time.
import { KvorumError, shellWord } from "@kvorum/base";
import type { SeedRange } from "@kvorum/fault-search/corpus";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { type Lags, lagAssignments, lagOption, lagWords } from "../input/lag-option.ts";
import {
  CliCommand,
  collect,
  operationLogOption,
  processesOption,
  scenarioTopologyOption,
  seedOption,
  seedsOption,
} from "../input/options.ts";

interface RunOptions extends OutputOptions {
  readonly out?: string;
  readonly on: "live" | "sim";
  readonly seed?: number;
  readonly seeds?: SeedRange;
  readonly cluster?: string;
  readonly topology?: string;
  readonly processes?: number;
  readonly operationLog?: string;
  readonly strict?: boolean;
  readonly set?: readonly string[];
  readonly lag?: Lags;
}

const CI_TEXT = `
A run writes report.html, report.json, report.junit.xml and summary.md to --out.
The exit code is 1 if your code fails, if a check fails, if one of your
expectations cannot be decided, or if the run is interrupted.`;

export function createRunCommand(context: CliContext): Command {
  return new CliCommand("run")
    .description("run a scenario on a new cluster, check its expectations and write a report")
    .argument("<scenario...>", "a file in YAML or TypeScript, or the name of one in scenarios/; several with --seeds")
    .option("--out <dir>", "output directory for the report's files (default: reports/NAME)")
    .addOption(
      new Option("--on <clock>", "live: real processes and time; sim: the same replicas on virtual time")
        .choices(["live", "sim"])
        .default("live"),
    )
    .option(
      "--cluster <dir>",
      "use a running cluster instead of a new one: its directory, `compose`, or a JSON cluster file",
    )
    .addOption(scenarioTopologyOption())
    .addOption(lagOption())
    .option(
      "--set <path=value>",
      "replace a setting, such as duration=30s, by the paths of sweep --vary; repeatable",
      collect,
    )
    .addOption(processesOption())
    .addOption(operationLogOption())
    .addOption(seedOption())
    .addOption(
      seedsOption("with --on sim: run every seed in A..B and report the worst").conflicts([
        "seed",
        "operationLog",
        "cluster",
      ]),
    )
    .option("--strict", "also fail if a built-in check is inconclusive, as when it had nothing to examine")
    .sharedOptions("json")
    .addHelpText("after", CI_TEXT)
    .examples(
      "kvorum run replication-lag --seed 7",
      "kvorum run region-partition --topology us-east-1,eu-west-1,ap-south-1",
      "kvorum run checkout.ts --on sim --lag 5s",
      "kvorum run leader-crash --on sim --seeds 1..20",
      "kvorum run bank region-loss --on sim --seeds 1..3",
    )
    .action(async (names: readonly string[], options: RunOptions) => {
      const { removeOldReports } = await import("./run/old-reports.ts");
      await removeOldReports(context.directory, names, options);
      const { runInScriptRuntime } = await import("./run/script-runtime.ts");
      await runInScriptRuntime(context, names, (own) => run(own, names, options));
    });
}

async function run(context: CliContext, names: readonly string[], options: RunOptions): Promise<void> {
  const wrong = contradictionOf(names, options);
  if (wrong !== null) {
    await runCommand(context, options, () => Promise.reject(new KvorumError("invalid_argument", wrong)));
    return;
  }
  const { findScenario } = await import("@kvorum/scenario/find");
  const files = names.map((name) => findScenario(context.directory, name));
  const topology = options.topology === undefined ? "" : ` --topology ${shellWord(options.topology)}`;
  const words = [...lagWords(options.lag), ...(options.set ?? []).flatMap((assignment) => ["--set", assignment])];
  const settings = words.map((word) => ` ${shellWord(word)}`).join("");
  const set = [...lagAssignments(options.lag), ...(options.set ?? [])];
  const commands = names.map((name) => `npx kvorum run ${shellWord(name)}${topology}${settings}`);
  if (options.seeds !== undefined) {
    const { runSeedsCommand } = await import("./run/run-seeds.ts");
    await runSeedsCommand(context, { ...options, set, seeds: options.seeds, files, commands });
    return;
  }
  const [file = ""] = files;
  const { runScenarioCommand } = await import("./run/run-file.ts");
  const clock = options.on === "sim" ? " --on sim" : "";
  const seed = options.seed === undefined ? "" : ` --seed ${options.seed}`;
  const cluster = options.cluster === undefined ? "" : ` --cluster ${shellWord(options.cluster)}`;
  const processes = options.processes === undefined ? "" : ` --processes ${options.processes}`;
  await runScenarioCommand(context, {
    ...options,
    set,
    file,
    command: `${commands[0]}${clock}${seed}${cluster}${processes}`,
  });
}

function contradictionOf(
  names: readonly string[],
  { on, seeds, cluster, topology, processes, lag, set = [] }: RunOptions,
): string | null {
  if (names.includes("-")) {
    return '"-" is no scenario: pass the name of its file, or /dev/stdin for YAML from a pipe';
  }
  if (cluster !== undefined && topology !== undefined) {
    return "--cluster uses the cluster's own regions: omit --topology";
  }
  if (cluster !== undefined && lag !== undefined) {
    return "--lag cannot change a running cluster: omit --cluster, or start that cluster with --lag";
  }
  // Its value has been taken for the name of another scenario.
  const unassigned = set.find((assignment) => !assignment.includes("="));
  if (unassigned !== undefined) {
    return `--set takes PATH=VALUE as one word, such as duration=30s, found "${unassigned}"`;
  }
  if (names.length > 1 && seeds === undefined) {
    return "running several scenarios requires --on sim and --seeds, such as --seeds 1..1";
  }
  if (on === "live" && seeds !== undefined) {
    return "--seeds needs --on sim: live runs take real time";
  }
  if (on === "sim" && processes !== undefined) {
    return "--on sim starts no processes: omit --processes";
  }
  return on === "sim" && cluster !== undefined ? "--on sim creates its own cluster: omit --cluster" : null;
}

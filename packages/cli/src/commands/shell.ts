// kvorum shell: runs data commands in sequence on one client.
import { Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import {
  clusterOption,
  databaseOption,
  examplesText,
  jsonOption,
  regionOption,
  timeoutOption,
} from "../input/options.ts";
import type { ShellOptions } from "../shell/shell-command.ts";
import { createDataCommands } from "./data-commands.ts";

export function createShellCommand(context: CliContext): Command {
  return new Command("shell")
    .description("run data commands interactively or from a pipe; type .help for details")
    .addOption(
      new Option("--embedded <folder>", "open an embedded store instead of a cluster; :memory: for an empty one"),
    )
    .addOption(databaseOption())
    .addOption(regionOption())
    .addOption(timeoutOption())
    .addOption(clusterOption())
    .addOption(jsonOption())
    .addHelpText(
      "after",
      examplesText(
        "kvorum shell",
        "kvorum shell --embedded ./data",
        `echo 'get ["user",1]' | kvorum shell --region asia-southeast1 --json`,
      ),
    )
    .action(async (options: ShellOptions) => {
      // The embedded store is loaded on demand, so that other commands start faster.
      const { runShellCommand } = await import("../shell/shell-command.ts");
      await runShellCommand(context, options, createDataCommands);
    });
}

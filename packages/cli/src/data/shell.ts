// kvorum shell: runs data commands in sequence on one client.
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { CLIENT_OPTIONS, CliCommand } from "../input/options.ts";
import { createDataCommands } from "./data-commands.ts";
import type { ShellOptions } from "./shell/open-shell.ts";

export function createShellCommand(context: CliContext): Command {
  return new CliCommand("shell")
    .description("run data commands interactively or from a pipe; type .help for details")
    .addOption(
      new Option("--embedded <directory>", "open an embedded store instead of a cluster; :memory: for an empty one"),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(
      "kvorum shell",
      "kvorum shell --embedded ./data",
      `echo 'get ["user",1]' | kvorum shell --region asia-southeast1 --json`,
    )
    .action(async (options: ShellOptions) => {
      // The embedded store is loaded on demand, so that other commands start faster.
      const { runShellCommand } = await import("./shell/open-shell.ts");
      await runShellCommand(context, options, createDataCommands);
    });
}

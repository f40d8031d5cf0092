// kvorum links: the emulated WAN as it is meant to be, beside what messages measure on it.
import { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { clusterOption, examplesText, jsonOption } from "../input/options.ts";
import type { LinksOptions } from "../status/links-command.ts";

export function createLinksCommand(context: CliContext): Command {
  return new Command("links")
    .description("measure the round-trip time of every link and compare it with the configured value")
    .option("--check", "exit with 1 if a link's median deviates by more than max(1 ms, 2 %)")
    .addOption(clusterOption())
    .addOption(jsonOption())
    .addHelpText("after", examplesText("kvorum links", "kvorum links --check --json"))
    .action(async (options: LinksOptions) => {
      // What measures links is a part of the scenario runner: the other commands start sooner without it.
      const { runLinksCommand } = await import("../status/links-command.ts");
      await runLinksCommand(context, options);
    });
}

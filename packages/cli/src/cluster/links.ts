// kvorum links: the emulated WAN's configured and measured values.
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { CliCommand } from "../input/options.ts";
import type { LinksOptions } from "./links/measure-links.ts";

export function createLinksCommand(context: CliContext): Command {
  return new CliCommand("links")
    .description("measure the round-trip time of every link and compare it with the configured value")
    .option(
      "--check",
      "exit with 1 if a link's median deviates by more than max(1 ms, 2 %), plus an allowance for its jitter",
    )
    .sharedOptions("cluster", "json")
    .examples("kvorum links", "kvorum links --check --json")
    .action(async (options: LinksOptions) => {
      // Link measurement is part of the scenario runner; loaded on demand so that other commands start faster.
      const { runLinksCommand } = await import("./links/measure-links.ts");
      await runLinksCommand(context, options);
    });
}

// kvorum dev: runs an unmodified application in every region of a cluster, and profiles its requests.

import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { type Command, Option } from "commander";
import type { CliContext, ExitCode } from "../frame/cli-context.ts";
import { runInterruptible } from "../frame/run-command.ts";
import { lagOption } from "../input/lag-option.ts";
import { CliCommand, collect, integerBetween, processesOption, TOPOLOGY_HELP } from "../input/options.ts";
import { portOffsetOption } from "../input/port-offset-option.ts";
import { PORT_MAX } from "../limits.ts";
import { DATA_DIRECTORY_DEFAULT } from "./dev/limits.ts";
import type { DevOptions } from "./dev/run-dev.ts";

export function createDevCommand(context: CliContext): Command {
  return new CliCommand("dev")
    .description("run your application in every region, and see which lines make it slow")
    .usage("[options] -- <command...>")
    .argument("<command...>", "the command that starts the application")
    .option(
      "--region <region>",
      "run a copy here; repeatable (default: every region with a datacenter; with --races or --baseline, the primary region)",
      collect,
    )
    .addOption(
      new Option("--cluster <dir>", "use a running cluster instead of starting one").conflicts(["topology", "data"]),
    )
    .option("--topology <file or name>", TOPOLOGY_HELP, TOPOLOGY_DEFAULT)
    .addOption(lagOption().conflicts("cluster"))
    .option(
      "--data <dir>",
      "where the cluster keeps its data between runs; the default links to a directory outside the project",
      DATA_DIRECTORY_DEFAULT,
    )
    .addOption(processesOption())
    .addOption(portOffsetOption().conflicts("cluster"))
    .option(
      "--port <number>",
      "the port of the first copy; the others follow (default: free ports from 8000)",
      integerBetween(1, PORT_MAX),
    )
    .option("--out <dir>", "at exit, write profile.json and profile.html here")
    .option(
      "--max-round-trips <number>",
      "exit with 1 if a request makes more sequential round trips to the primary region",
      integerBetween(0, Number.MAX_SAFE_INTEGER),
    )
    .option(
      "--races",
      "at exit, search the recorded requests for races, and exit with 1 if there is one or the search is incomplete",
    )
    .addOption(
      new Option(
        "--baseline <file>",
        "run on empty data, and exit with 1 on a weaker read, an added round trip or a race that this file does not list",
      ).implies({ races: true }),
    )
    .option("--no-races", "with --baseline, check only consistency levels and round trips")
    .option("--update-baseline", "write that file from this run")
    .addOption(new Option("--no-record", "do not record requests for kvorum races").conflicts(["races", "baseline"]))
    .option("--open", "open the console in the browser")
    .addOption(new Option("--no-console", "do not serve the console").conflicts("open"))
    .sharedOptions("json")
    .examples(
      "kvorum dev -- deno run -A main.ts",
      "kvorum dev --open -- node server.js",
      "kvorum dev --lag 2s -- node server.js",
      "kvorum dev --region asia-southeast1 --max-round-trips 3 --out profile -- deno test -A",
      "kvorum dev --baseline kvorum.baseline.json --no-races -- npm test",
    )
    .action(async (command: readonly string[], options: DevOptions) => {
      let exitCode = 0;
      await runInterruptible(context, options, async (interruption) => {
        // Loaded on demand, so that other commands start sooner.
        const { runDev } = await import("./dev/run-dev.ts");
        exitCode = await runDev({ context, command, options, interruption });
        return null;
      });
      if (exitCode !== 0) {
        context.setExitCode(exitCode as ExitCode); // the application's own code may be any
      }
    });
}

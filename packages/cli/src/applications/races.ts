// kvorum races: runs pairs of an application's requests or actions, and reports outcomes that no serial order gives.
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CliCommand, collect, integerBetween } from "../input/options.ts";
import type { RacesOptions } from "./races/report-races.ts";

const FILE_HELP = `
Without a file it replays the requests that kvorum dev recorded here, with no outside effects, and runs races.ts if there is one.
For a recording, it also reports which strong reads could be eventual, and what a failed KV call leaves behind.

A file exports the actions, and optionally a setup that runs before every schedule:
  import * as db from "./db.ts";
  export const setup = () => db.createUser("ada");
  export const actions = { pay: () => db.markPaid("ada"), signIn: () => db.newSession("ada") };

There, Deno.openKv() opens a store in memory. Other effects, such as fetch(), are real and happen in every run.
Exit code 1 means that a race or a regression was found, that the search was incomplete, or that a recorded route is gone.`;

export function createRacesCommand(context: CliContext): Command {
  return new CliCommand("races")
    .description(
      "find races in an application by running two of its requests or actions at a time, in many interleavings",
    )
    .argument("[file]", "a module that exports `actions`, or a recording (.json)")
    .option(
      "--time <duration>",
      "the time that the pairs share; the other checks may take as long again (default: 60s for a recording)",
      wholeMsBetween(1_000, 86_400_000),
    )
    .option("--runs <number>", "maximum number of schedules per pair (default: 200)", integerBetween(1, 100_000_000))
    .option("--seed <number>", "seed of the random schedules (default: 1)", integerBetween(0, Number.MAX_SAFE_INTEGER))
    .option("--accept <id>", "accept a known finding; may be repeated", collect)
    .addOption(
      new Option(
        "--baseline <file>",
        "exit with 1 on a new or fixed race, a weaker read, a slower route, or a write that is no longer searched",
      ).conflicts("time"),
    )
    .option("--update-baseline", "write that file from this search, and accept its races")
    .addOption(
      new Option("--runtime <name>", "the runtime for the file (default: deno in a project with deno.json)").choices([
        "deno",
        "node",
      ]),
    )
    .addOption(
      new Option("--emit-test [file]", "write the races of a recording as regression tests").preset("races.test.mjs"),
    )
    .option("--out <dir>", "write races.json, and races.html with the interleavings drawn")
    .sharedOptions("json")
    .addHelpText("after", FILE_HELP)
    .examples(
      "kvorum races",
      "kvorum races --time 5m --out races --emit-test",
      "kvorum races races.ts --runs 2000 --json",
    )
    .action(async (file: string | undefined, options: RacesOptions) => {
      const { reportRaces } = await import("./races/report-races.ts");
      await reportRaces(context, file, options);
    });
}

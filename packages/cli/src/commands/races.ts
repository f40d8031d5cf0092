// kvorum races: runs every pair of an application's actions, and reports outcomes that no serial order gives.
import { Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { collect, examplesText, integerBetween, jsonOption } from "../input/options.ts";
import type { RacesOptions } from "../races/report-races.ts";

const FILE_HELP = `
The file exports the actions, and optionally a setup that runs before every schedule:
  import * as db from "./db.ts";
  export const setup = () => db.createUser("ada");
  export const actions = { pay: () => db.markPaid("ada"), signIn: () => db.newSession("ada") };

Deno.openKv() opens a store in memory. Other effects, such as fetch(), are real and happen in every run.
Exit code 1 means that a race was found.`;

export function createRacesCommand(context: CliContext): Command {
  return new Command("races")
    .description("find races in an application: run every pair of its actions under many schedules")
    .argument("[file]", "a module that exports `actions`", "races.ts")
    .option("--runs <number>", "maximum number of schedules per pair (default: 200)", integerBetween(1, 100_000_000))
    .option("--seed <number>", "seed of the random schedules (default: 1)", integerBetween(0, Number.MAX_SAFE_INTEGER))
    .option("--accept <id>", "accept a known finding; may be repeated", collect)
    .addOption(
      new Option("--runtime <name>", "the runtime for the file (default: deno in a project with deno.json)").choices([
        "deno",
        "node",
      ]),
    )
    .addOption(jsonOption())
    .addHelpText("after", FILE_HELP)
    .addHelpText("after", examplesText("kvorum races races.ts", "kvorum races races.ts --runs 2000 --json"))
    .action(async (file: string, options: RacesOptions) => {
      const { reportRaces } = await import("../races/report-races.ts");
      await reportRaces(context, file, options);
    });
}

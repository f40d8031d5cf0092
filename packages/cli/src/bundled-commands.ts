// Entry of the command line for its bundle, which has only the commands that users start most often.
import { extname } from "node:path";
import { Command } from "commander";
import type { CliContext, ExitCode } from "./frame/cli-context.ts";
import { runMain } from "./frame/run-program.ts";
import { VERSION } from "./version.ts";

/** Never throws. */
export function main(argv: readonly string[]): Promise<ExitCode> {
  return runMain(async (context) => {
    const commands = await createCommands(context, argv[0]);
    return commands.reduce((program, command) => program.addCommand(command), new Command("kvorum").version(VERSION));
  }, argv);
}

/** A scenario that is a program imports kvorum's sources, whose classes are not those of a bundle. */
export async function mayImportScenario(argv: readonly string[]): Promise<boolean> {
  if (argv[0] !== "run" && argv[0] !== "demo") {
    return false;
  }
  const { findScenario, MODULE_SUFFIXES } = await import("@kvorum/scenario/find");
  return argv.some((word) => MODULE_SUFFIXES.includes(extname(findScenario(process.cwd(), word))));
}

/** A module of the bundle is evaluated at its first import. */
async function createCommands(context: CliContext, name: string | undefined): Promise<readonly Command[]> {
  switch (name) {
    case "demo":
      return [(await import("./scenarios/demo.ts")).createDemoCommand(context)];
    case "run":
      return [(await import("./scenarios/run.ts")).createRunCommand(context)];
    case "status":
      return [(await import("./cluster/status.ts")).createStatusCommand(context)];
    default:
      return (await import("./data/data-commands.ts")).createDataCommands(context);
  }
}

// The command line of a bundle, which lacks most commands.
import { Command } from "commander";
import type { CliContext, ExitCode } from "./frame/cli-context.ts";
import { runMain } from "./frame/run-program.ts";
import { VERSION } from "./version.ts";

/** Runs a program that has only the commands of one module. Never throws. */
export function runOnly(
  argv: readonly string[],
  load: () => Promise<(context: CliContext) => Command | readonly Command[]>,
): Promise<ExitCode> {
  return runMain(async (context) => {
    const commands = [(await load())(context)].flat();
    return commands.reduce((program, command) => program.addCommand(command), new Command("kvorum").version(VERSION));
  }, argv);
}

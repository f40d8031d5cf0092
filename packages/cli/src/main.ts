// Entry of the command line: arguments in, exit code out.
import type { ExitCode } from "./frame/cli-context.ts";
import { runMain } from "./frame/run-program.ts";
import { createProgram } from "./program.ts";

/** Runs one command. Never throws. */
export function main(argv: readonly string[]): Promise<ExitCode> {
  return runMain((context) => createProgram(context, argv), argv);
}

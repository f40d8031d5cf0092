// Entry of the command line for the bundle of `status` and the short data commands. Loading code is most of their work, so they
// do not share the bundle of `run`.
import { createShortDataCommands } from "./data/data-commands.ts";
import type { ExitCode } from "./frame/cli-context.ts";
import { runOnly } from "./run-only.ts";

/** Never throws. */
export function main(argv: readonly string[]): Promise<ExitCode> {
  return runOnly(argv, async () =>
    argv[0] === "status" ? (await import("./cluster/status.ts")).createStatusCommand : createShortDataCommands,
  );
}

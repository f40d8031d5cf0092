// Entry of the command line for the bundle of `run` and `demo`.
import { extname } from "node:path";
import { findScenario, MODULE_SUFFIXES } from "@kvorum/scenario/find";
import type { ExitCode } from "./frame/cli-context.ts";
import { runOnly } from "./run-only.ts";

/** Never throws. A module of the bundle is evaluated at its first import. */
export function main(argv: readonly string[]): Promise<ExitCode> {
  return runOnly(argv, async () =>
    argv[0] === "demo"
      ? (await import("./scenarios/demo.ts")).createDemoCommand
      : (await import("./scenarios/run.ts")).createRunCommand,
  );
}

/** A scenario that is a program imports kvorum's sources, whose classes are not those of a bundle. */
export function mayImportScenario(argv: readonly string[]): boolean {
  return argv.some((word) => MODULE_SUFFIXES.includes(extname(findScenario(process.cwd(), word))));
}

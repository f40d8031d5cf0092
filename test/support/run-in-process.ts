// Runs a `kvorum` command in the test's process: same cluster and output as a subprocess, without Node's one-second
// startup. The launcher is tested with real processes (kvorum.ts).
import type { CliContext } from "../../packages/cli/src/frame/cli-context.ts";
import { runProgram } from "../../packages/cli/src/frame/run-program.ts";
import { createPaint } from "../../packages/cli/src/output/paint.ts";
import { createProgressLine } from "../../packages/cli/src/output/progress-line.ts";
import { createProgram } from "../../packages/cli/src/program.ts";
import { type CommandResult, documentOf, type Workplace } from "./kvorum.ts";

export async function runInProcess({ directory }: Workplace, ...words: readonly string[]): Promise<CommandResult> {
  const result = { exitCode: 0, stdout: "", stderr: "" };
  const sinkTo = (name: "stdout" | "stderr"): CliContext["stdout"] => ({
    write: (text) => {
      result[name] += text;
    },
    isTty: false,
    columns: 100,
  });
  const context: CliContext = {
    directory,
    stdout: sinkTo("stdout"),
    stderr: sinkTo("stderr"),
    paint: createPaint(false),
    errorPaint: createPaint(false),
    progress: createProgressLine(sinkTo("stderr"), createPaint(false)),
    colour: false,
    shared: null,
    setExitCode: (code) => {
      result.exitCode = code;
    },
  };
  await runProgram(context, createProgram(context), words);
  return result;
}

/** Runs a command with --json that must succeed, and parses the one document that it prints. */
export async function ask<T>(workplace: Workplace, ...words: readonly string[]): Promise<T> {
  return documentOf<T>(words, await runInProcess(workplace, ...words, "--json"));
}

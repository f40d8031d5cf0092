// Wraps every command. Results go to stdout, as text or one JSON document. Errors go to stderr as text, and with --json
// also to stdout as a document. Both determine the exit code.
import { ERROR_CODES, type ErrorCode, escapeControls, KvorumError } from "@kvorum/base";
import type { CliContext, ExitCode } from "./cli-context.ts";
import { divertConsole } from "./divert-console.ts";
import { Interruption } from "./interruption.ts";

/** A command's result. */
export interface CommandReport {
  /** For --json. */
  readonly document: unknown;
  /** Human-readable output; ends with a newline unless empty. */
  readonly text: string;
  /** 1 when the command ran and a check that it makes failed. */
  readonly exitCode?: ExitCode;
}

export interface OutputOptions {
  readonly json?: boolean;
}

/** A JSON document that a command streams, with --json. */
export interface OpenDocument {
  /** The text needed before another member can be appended; null if nothing has been printed. */
  missing: string | null;
}

export interface RunOptions extends OutputOptions {
  readonly openDocument?: OpenDocument;
  /** An error after Ctrl-C is printed as it is, because it says what was done. Otherwise only "interrupted" is printed. */
  readonly printsErrorIfInterrupted?: boolean;
  /** The command changes the cluster in several steps, which Ctrl-C does not undo. */
  readonly changesCluster?: boolean;
}

/** Runs `work`, clears its progress line and reports its result; null means that it has already reported. Never throws. */
export async function runCommand(
  context: CliContext,
  options: RunOptions,
  work: () => Promise<CommandReport | null>,
  signal?: AbortSignal,
): Promise<void> {
  using _ = options.json ? divertConsole("stderr") : undefined;
  try {
    const report = await work().finally(context.progress.clear);
    if (report !== null) {
      writeReport(context, options, report);
    }
    context.setExitCode(report?.exitCode ?? 0);
  } catch (thrown) {
    if (signal?.aborted && options.printsErrorIfInterrupted !== true) {
      reportInterruption(context, options);
      return;
    }
    const { json = false, openDocument } = options;
    const error = errorFrom(thrown);
    if (error.details.runtime !== undefined && context.onLoadFailure !== undefined) {
      context.onLoadFailure(error);
    } else {
      reportError(context, { json, error, openDocument });
    }
  }
}

/** As runCommand, for work that shuts down gracefully on Ctrl-C. For other commands, Ctrl-C ends the process. */
export async function runInterruptible(
  context: CliContext,
  options: RunOptions,
  work: (interruption: Interruption) => Promise<CommandReport | null>,
): Promise<void> {
  using interruption = new Interruption();
  await runCommand(context, options, () => work(interruption), interruption.signal);
}

/** Writes a report at once, for a command that continues afterwards. */
export function writeReport(context: CliContext, options: OutputOptions, report: CommandReport): void {
  context.stdout.write(options.json ? `${JSON.stringify(report.document)}\n` : report.text);
}

/** Reports any error of an interrupted command as the interruption. */
function reportInterruption(context: CliContext, options: RunOptions): void {
  if (options.json) {
    context.stdout.write(`${JSON.stringify({ interrupted: true })}\n`);
  }
  const state = options.changesCluster
    ? "the change may be incomplete, and kvorum status shows the cluster's state"
    : "nothing is left running";
  context.stderr.write(`${context.errorPaint.warning(`kvorum: interrupted; ${state}`)}\n`);
  context.setExitCode(1);
}

export interface ErrorReport {
  readonly json: boolean;
  readonly error: KvorumError;
  /** The error becomes its last member. */
  readonly openDocument?: OpenDocument | undefined;
}

/** Prints the error and sets the matching exit code. */
export function reportError(context: CliContext, { json, error, openDocument }: ErrorReport): void {
  const { exitCode } = ERROR_CODES[error.code];
  const { code, message, remedy, retryable, details } = error;
  if (json) {
    const document = JSON.stringify({ error: { code, message, remedy, retryable, details } });
    const missing = openDocument?.missing ?? null;
    context.stdout.write(missing === null ? `${document}\n` : `${missing},${document.slice(1)}\n`);
  }
  const { bad, faint } = context.errorPaint;
  const advice = remedy === "" ? "" : `${faint(`  ${remedyText(error)}`)}\n`;
  context.stderr.write(`${bad(`kvorum: ${escapeControls(message)}`)}\n${advice}${causesOf(error)}`);
  context.setExitCode(exitCode);
}

/** Prefixes a generic remedy with its error code; a specific remedy is printed alone. */
function remedyText({ code, remedy }: KvorumError): string {
  return remedy === ERROR_CODES[code].remedy ? `${code}: ${remedy}` : remedy.replaceAll("\n", "\n  ");
}

/** Operating system errors that the user can fix: these are not bugs. */
const SYSTEM_REFUSALS: Readonly<Record<string, ErrorCode>> = {
  ENOSPC: "disk_full",
  EDQUOT: "disk_full",
  EACCES: "invalid_argument",
  EISDIR: "invalid_argument",
  ENOTDIR: "invalid_argument",
  ELOOP: "invalid_argument",
  ENAMETOOLONG: "invalid_argument",
  EROFS: "invalid_argument",
};

/** Like Deno, the SDK reports invalid arguments as a TypeError, which wraps the equivalent KvorumError. */
function errorFrom(thrown: unknown): KvorumError {
  if (!(thrown instanceof Error) || thrown instanceof KvorumError) {
    return KvorumError.from(thrown);
  }
  if (thrown.cause instanceof KvorumError) {
    return thrown.cause;
  }
  const refusal = "code" in thrown ? SYSTEM_REFUSALS[String(thrown.code)] : undefined;
  return refusal === undefined ? KvorumError.from(thrown) : new KvorumError(refusal, thrown.message, { cause: thrown });
}

function causesOf(error: KvorumError): string {
  const lines: string[] = [];
  let cause = error.cause;
  let origin: Error = error;
  while (cause instanceof Error) {
    const isSameAgain = error.message.includes(cause.message) || cause.message.includes(error.message);
    if (!isSameAgain) {
      lines.push(`  because: ${cause.message}\n`);
    }
    origin = cause;
    cause = cause.cause;
  }
  // Print the original stack trace for a bug, and only the messages for other errors.
  return error.code === "internal" || error.code === "invariant_broken"
    ? `${lines.join("")}${origin.stack ?? ""}\n`
    : lines.join("");
}

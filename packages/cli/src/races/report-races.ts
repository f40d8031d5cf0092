// Starts the process that runs a races file, shows its progress and prints its report.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { KvorumError } from "@kvorum/base";
import type { RaceProgress } from "@kvorum/explore";
import type { CliContext } from "../frame/cli-context.ts";
import { Interruption } from "../frame/interruption.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { RACES_SILENCE_MS_MAX, RACES_STDERR_CHARS_MAX } from "../limits.ts";
import { createProgressLine } from "../output/progress-line.ts";
import { MESSAGE_PREFIX, type RacesMessage, type RacesRequest } from "./messages.ts";
import { chooseRuntimes, commandOf, programFor, type Runtime } from "./runtimes.ts";

export interface RacesOptions extends OutputOptions {
  readonly runs?: number;
  readonly seed?: number;
  readonly accept?: readonly string[];
  readonly runtime?: Runtime;
}

/** How long the process may be silent before it is killed. */
export interface Timeouts {
  readonly loadMs: number;
  readonly runMs: number;
}

interface Job {
  readonly timeouts: Timeouts;
  readonly request: RacesRequest;
  readonly folder: string;
  readonly temporaryFolder: string;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RaceProgress) => void;
}

type Result = Exclude<RacesMessage, { kind: "progress" }>;

/** Loading may include downloads. The process ends that itself after a minute, unless a module is in a synchronous loop. */
const TIMEOUTS: Timeouts = { loadMs: 3 * RACES_SILENCE_MS_MAX, runMs: RACES_SILENCE_MS_MAX };

export async function reportRaces(
  context: CliContext,
  path: string,
  options: RacesOptions,
  timeouts: Timeouts = TIMEOUTS,
): Promise<void> {
  using interruption = new Interruption();
  const line = context.stderr.isTty ? createProgressLine(context.stderr, context.errorPaint) : undefined;
  await runCommand(context, { ...options, interruption }, async () => {
    const file = resolve(context.folder, path);
    if (!statSync(file, { throwIfNoEntry: false })?.isFile()) {
      throw new KvorumError("invalid_argument", `races: there is no file ${path}`, {
        remedy: "write one that exports `actions`: kvorum races --help shows an example",
      });
    }
    const { runs, seed, accept = [], runtime } = options;
    const temporaryFolder = mkdtempSync(join(tmpdir(), "kvorum-races-"));
    try {
      return await tryRuntimes(runtime === undefined ? chooseRuntimes(file) : [runtime], {
        request: { file, runs, seed, accept },
        timeouts,
        folder: context.folder,
        temporaryFolder,
        signal: interruption.signal,
        onProgress: ({ names, pairsDone, pairs }) => line?.show(names.join(" + "), pairsDone / pairs),
      });
    } finally {
      line?.clear();
      rmSync(temporaryFolder, { recursive: true, force: true });
    }
  });
}

async function tryRuntimes(runtimes: readonly Runtime[], job: Job): Promise<CommandReport> {
  const problems: string[] = [];
  for (const runtime of runtimes) {
    const result = await runUnder(runtime, job);
    if (result.kind === "report") {
      return { document: { ...result.report, runtime }, text: result.text, exitCode: result.report.ok ? 0 : 1 };
    }
    if (result.code !== "invalid_config") {
      throw new KvorumError(result.code, result.message, { remedy: result.remedy });
    }
    problems.push(`  ${runtime}: ${result.message}`);
  }
  throw new KvorumError("invalid_config", `races: cannot load ${job.request.file}\n${problems.join("\n")}`, {
    remedy: "correct the file, or install the runtime that it needs",
  });
}

async function runUnder(runtime: Runtime, job: Job): Promise<Result> {
  const { request, timeouts, folder, signal, onProgress } = job;
  const program = await programFor(runtime, job.temporaryFolder);
  const [executable, ...words] = commandOf(runtime, request.file);
  const child = spawn(executable, [...words, program, JSON.stringify(request)], {
    cwd: folder,
    // With that variable, openKv() would open the cluster that it names.
    env: { ...process.env, KVORUM_KV_PATH: undefined, NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" },
    stdio: ["ignore", "pipe", "pipe"],
    signal,
    killSignal: "SIGKILL",
  });
  let result: Result | undefined;
  let running: string | undefined;
  let stderr = "";
  const killAfter = (timeoutMs: number): NodeJS.Timeout =>
    setTimeout(() => {
      const message = `${running ?? "an import"} did not yield for ${timeoutMs / 1_000} s`;
      result ??= { kind: "error", code: "invalid_argument", message, remedy: "look for a loop that awaits no I/O" };
      child.kill("SIGKILL");
    }, timeoutMs);
  let watchdog = killAfter(timeouts.loadMs);
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(-RACES_STDERR_CHARS_MAX);
  });
  createInterface(child.stdout).on("line", (text) => {
    const message: RacesMessage | null = text.startsWith(MESSAGE_PREFIX)
      ? JSON.parse(text.slice(MESSAGE_PREFIX.length))
      : null;
    if (message?.kind === "progress") {
      running = message.progress.names.join(" + ");
      clearTimeout(watchdog);
      watchdog = killAfter(timeouts.runMs);
      onProgress(message.progress);
    } else if (message !== null) {
      result = message;
    }
  });
  try {
    const [exitCode, signalName] = await once(child, "close");
    signal.throwIfAborted();
    const message = `the process ended with ${signalName ?? `exit code ${exitCode}`} in ${running ?? "an import"}\n${stderr}`;
    const code = running === undefined ? "invalid_config" : "invalid_argument";
    return result ?? { kind: "error", code, message: message.trim(), remedy: "an action must not end the process" };
  } catch (error) {
    if (Reflect.get(Object(error), "code") !== "ENOENT") {
      throw error;
    }
    return { kind: "error", code: "invalid_config", message: "not installed, or not on the PATH", remedy: "" };
  } finally {
    clearTimeout(watchdog);
  }
}

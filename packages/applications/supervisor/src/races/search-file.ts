// Starts the process that runs a races file, under the first runtime that can load it.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { codeOf, KvorumError } from "@kvorum/base";
import type { RaceProgress, RaceReport, SearchMessage, SearchRequest } from "@kvorum/races/reports";
import { RACES_LOAD_SILENCE_MS_MAX, RACES_SILENCE_MS_MAX, RACES_STDERR_CHARS_MAX } from "./limits.ts";
import { type FileRequest, MESSAGE_PREFIX } from "./messages.ts";
import { chooseRuntimes, commandsOf, programFor, type Runtime, type RuntimeCommand } from "./runtimes.ts";

/** How long the process may be silent before it is killed. */
export interface Timeouts {
  readonly loadMs: number;
  readonly runMs: number;
}

export interface FileJob {
  readonly directory: string;
  readonly request: SearchRequest;
  readonly runtime: Runtime | undefined;
  readonly timeouts: Timeouts | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RaceProgress) => void;
}

type Result = Extract<SearchMessage, { kind: "result" | "error" }>;

const TIMEOUTS: Timeouts = { loadMs: RACES_LOAD_SILENCE_MS_MAX, runMs: RACES_SILENCE_MS_MAX };

export async function searchFile(file: string, job: FileJob): Promise<{ report: RaceReport; runtime: Runtime }> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "kvorum-races-"));
  const problems = new Map<Runtime, string>();
  for (const runtime of job.runtime === undefined ? chooseRuntimes(file) : [job.runtime]) {
    const program = await programFor(runtime, temporary.path);
    for (const command of commandsOf(runtime, file)) {
      const result = await runUnder({ ...command, args: [...command.args, program] }, file, job);
      if (result.kind === "result") {
        return { report: result.report, runtime };
      }
      if (result.code !== "invalid_config") {
        throw new KvorumError(result.code, result.message, { remedy: result.remedy });
      }
      problems.set(runtime, problems.get(runtime) ?? `  ${runtime}: ${result.message}`);
    }
  }
  throw new KvorumError("invalid_config", `races: cannot load ${file}\n${[...problems.values()].join("\n")}`, {
    remedy:
      'correct the file, or install the runtime that it needs. For a top-level await, set "type": "module" in package.json',
  });
}

async function runUnder(
  { executable, args, environment }: RuntimeCommand,
  file: string,
  job: FileJob,
): Promise<Result> {
  const { timeouts = TIMEOUTS, directory, signal, onProgress } = job;
  const child = spawn(executable, [...args, JSON.stringify({ ...job.request, file } satisfies FileRequest)], {
    cwd: directory,
    // With that variable, openKv() would open the cluster that it names.
    env: { ...process.env, ...environment, KVORUM_KV_PATH: undefined, NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" },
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
    const message: SearchMessage | null = text.startsWith(MESSAGE_PREFIX)
      ? JSON.parse(text.slice(MESSAGE_PREFIX.length))
      : null;
    if (message?.kind === "progress") {
      running = message.progress.names.join(" + ");
      clearTimeout(watchdog);
      watchdog = killAfter(timeouts.runMs);
      onProgress(message.progress);
    } else if (message?.kind === "result" || message?.kind === "error") {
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
    if (codeOf(error) !== "ENOENT") {
      throw error;
    }
    return { kind: "error", code: "invalid_config", message: "not installed, or not on the PATH", remedy: "" };
  } finally {
    clearTimeout(watchdog);
  }
}

// A minimal wrapper of the docker CLI. Calls during a command are asynchronous: blocking for a second would stall a run's clients,
// and the report would show an outage.
import { execFile, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { promisify, stripVTControlCharacters } from "node:util";
import { KvorumError } from "@kvorum/base";

const execute = promisify(execFile);

/**
 * Runs a docker command and returns its output.
 * @throws KvorumError unreachable — no docker, no engine, or the command failed; the message includes docker's own
 */
export async function runDocker(...args: readonly string[]): Promise<string> {
  try {
    const { stdout } = await execute("docker", args);
    return stdout;
  } catch (error) {
    const reported = error instanceof Error && "stderr" in error ? String(error.stderr).trim() : "";
    const why = reported === "" ? `the docker command cannot be run: ${KvorumError.from(error).message}` : reported;
    throw new KvorumError("unreachable", `docker ${args.join(" ")}: ${why}`, { cause: error });
  }
}

/**
 * Passes on each line of a program's stdout and stderr.
 * @returns its exit code, or the signal that ended it
 */
export async function streamProgram(
  [program = "", ...args]: readonly string[],
  options: Pick<SpawnOptions, "cwd" | "env" | "signal">,
  onLine: (line: string) => void,
): Promise<number | string> {
  const child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "pipe"] });
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on("line", (line) => onLine(stripVTControlCharacters(line)));
  }
  const [exitCode, signal] = await once(child, "close");
  return exitCode ?? signal;
}

export interface Answer {
  readonly ok: boolean;
  /** A command that fails may still print a part of its result. */
  readonly output: string;
  readonly reason: string;
}

/** Blocks, so it is only for finding the cluster at the start of a command. */
export function askProgram([program = "", ...args]: readonly string[], directory: string, timeoutMs?: number): Answer {
  const options = {
    cwd: directory,
    encoding: "utf8",
    maxBuffer: Number.POSITIVE_INFINITY,
    timeout: timeoutMs,
  } as const;
  const { status, stdout, stderr, error } = spawnSync(program, args, options);
  return { ok: status === 0, output: status === null ? "" : stdout, reason: error?.message ?? stderr.trim() };
}

/** Whether an engine answers here. */
export function hasEngine(): Promise<boolean> {
  return runDocker("version", "--format", "{{.Server.Version}}").then(
    () => true,
    () => false,
  );
}

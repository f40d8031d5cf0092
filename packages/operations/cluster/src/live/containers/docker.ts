// A minimal wrapper of the docker CLI. Calls are asynchronous: blocking for a second would stall a run's clients, and
// the report would show an outage.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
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

/** Whether an engine answers here. */
export function hasEngine(): Promise<boolean> {
  return runDocker("version", "--format", "{{.Server.Version}}").then(
    () => true,
    () => false,
  );
}

// The programs that these tests need, and the reasons to skip them.
import { execFile, spawnSync } from "node:child_process";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "../../../support/run-tool.ts";

/** An API server's OpenAPI document has 4 MiB. */
const OUTPUT_BYTES_MAX = 2 ** 26;

/** Has the tools of install-tools.sh on its path, and neither a proxy nor the user's Kubernetes cluster. */
export const ENVIRONMENT = {
  PATH: `${join(homedir(), ".cache", "kvorum", "kubernetes", "bin")}:${process.env.PATH}`,
  KUBECONFIG: "/dev/null",
};

export interface RunOptions {
  readonly input?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** What a program prints, run at the root of the repository. @throws Error — it failed; with its `stdout` and `stderr` */
export async function run(
  [program = "", ...words]: readonly string[],
  { input, env = ENVIRONMENT }: RunOptions = {},
): Promise<string> {
  const running = promisify(execFile)(program, words, { cwd: ROOT, env, maxBuffer: OUTPUT_BYTES_MAX });
  // If a program exits without reading its input, its exit code gives the reason.
  running.child.stdin?.on("error", () => undefined).end(input);
  return (await running).stdout;
}

/** A reason to skip, if some of these programs are not there. */
export function findMissing(programs: readonly string[]): string | undefined {
  const missing = programs.filter((program) => spawnSync("which", [program], { env: ENVIRONMENT }).status !== 0);
  return missing.length === 0
    ? undefined
    : `needs ${missing.join(", ")}: see test/deployment/kubernetes/install-tools.sh`;
}

// Builds the benchmark program that uses etcd's own Go client.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { BenchOptions } from "../start-cluster.ts";

const GO_MODULE = fileURLToPath(new URL("../../etcd-go-client/", import.meta.url));

export type GoClient =
  | { readonly status: "built"; readonly program: string }
  | { readonly status: "skipped"; readonly reason: string };

/**
 * Go downloads the modules of go.sum at the first build.
 * @param folder for the executable
 * @throws the signal's reason, when it is aborted
 */
export async function buildGoClient(folder: string, { interruption, onProgress }: BenchOptions): Promise<GoClient> {
  const { signal } = interruption;
  const program = join(folder, "etcd-go-client.exe");
  onProgress("building etcd's Go client");
  try {
    await promisify(execFile)("go", ["build", "-buildvcs=false", "-o", program, "."], { cwd: GO_MODULE, signal });
    return { status: "built", program };
  } catch (error) {
    signal.throwIfAborted();
    const { code, stderr = "" } = error as { readonly code?: unknown; readonly stderr?: string };
    const cause = code === "ENOENT" ? "Go is not on the PATH (https://go.dev/dl)" : `go build failed: ${stderr.trim()}`;
    return { status: "skipped", reason: `etcd's Go client: ${cause}` };
  }
}

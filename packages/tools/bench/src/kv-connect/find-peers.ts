// Where Deno and the reference engine are on this machine; both are for development only, so they may be missing.
import { createRequire } from "node:module";

/** The npm package of the Deno KV reference engine for this platform. */
export const REFERENCE_PACKAGE = "@deno/kv-linux-x64-gnu";

/** The path of the executable; null if it is not installed. Not npm's `deno` command, which is a Node process that starts it. */
export function findDeno(): string | null {
  const { platform, arch } = process;
  const build = `@deno/${platform}-${arch}${platform === "linux" ? "-glibc" : ""}`;
  return findInstalled(`${build}/deno${platform === "win32" ? ".exe" : ""}`);
}

export function hasReferenceEngine(): boolean {
  return findInstalled(REFERENCE_PACKAGE) !== null;
}

function findInstalled(file: string): string | null {
  try {
    return createRequire(import.meta.url).resolve(file);
  } catch {
    return null;
  }
}

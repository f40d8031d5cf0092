// The sources of an earlier release, from git history.
import { execFileSync, spawnSync } from "node:child_process";
import { globSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { ROOT } from "./run-tool.ts";

/** A shallow clone has no earlier release. */
export function isInHistory(commit: string): boolean {
  return spawnSync("git", ["cat-file", "-e", commit], { cwd: ROOT }).status === 0;
}

/** Returns the checkout, within `directory`. It runs its own packages with this checkout's third-party libraries. */
export function checkOutRelease(commit: string, directory: string): string {
  const checkout = join(directory, commit);
  const archive = join(directory, "release.tar");
  mkdirSync(join(checkout, "node_modules/@kvorum"), { recursive: true });
  execFileSync("git", ["archive", "--output", archive, commit, "packages", "proto", "package.json"], { cwd: ROOT });
  execFileSync("tar", ["-xf", archive, "-C", checkout]);
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  for (const path of globSync("packages/{*,*/*}/package.json", { cwd: checkout }).map(dirname)) {
    const { name } = JSON.parse(readFileSync(join(checkout, path, "package.json"), "utf8"));
    symlinkSync(join(checkout, path), join(checkout, "node_modules", name));
  }
  return checkout;
}

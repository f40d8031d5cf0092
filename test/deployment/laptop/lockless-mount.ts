// A mount whose file locks do not reach its source, like a directory that Docker Desktop shares with its VM. bindfs has that trait.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Shows the files of `source` at `target` until it is disposed. Creates both directories if needed. */
export function mountWithoutLocks(source: string, target: string): Disposable {
  return mountMirror(source, target, []);
}

/** @param options those of bindfs, which can also pass locks on as NFS does, or deny chmod */
export function mountMirror(source: string, target: string, options: readonly string[]): Disposable {
  mkdirSync(source, { recursive: true });
  mkdirSync(target, { recursive: true });
  // Only root may let other users in.
  const flags = process.getuid?.() === 0 ? [] : ["--no-allow-other"];
  execFileSync("bindfs", [...flags, ...options, source, target], { stdio: "pipe" });
  // Lazily, because a failed test may leave files open.
  return { [Symbol.dispose]: () => void execFileSync("fusermount", ["-uz", target]) };
}

/** The reason to skip a test that needs such a mount, or null. */
export function findMountObstacle(): string | null {
  if (process.platform !== "linux") {
    return "needs Linux";
  }
  const directory = mkdtempSync(join(tmpdir(), "kvorum-mount-"));
  try {
    using _mount = mountWithoutLocks(join(directory, "source"), join(directory, "target"));
    return null;
  } catch (error) {
    return `needs bindfs and the right to mount with FUSE: ${error}`;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

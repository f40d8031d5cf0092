// Marks a holder record once its process has ended without closing the store, as after Ctrl-C. An opener under another kernel cannot
// see that itself. A signal handler would change how the application ends, so a shell waits for the end of a pipe from this process.
import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { resolve } from "node:path";
import { IS_DENO_TEST } from "../deno-test.ts";
import { EXIT_WATCHERS_MAX } from "../limits.ts";

/** Appended to the record. */
export const ENDED_MARK = " ended";
/** A line ends it without the mark: after a close, the path may lead to another directory's files. */
const SCRIPT = `read -r line && exit; [ -f "$RECORD" ] && printf '${ENDED_MARK}' >> "$RECORD"`;

let watcherCount = 0;

/** Without a watcher the record stays as it is, which is safe. @returns a function that stops it, to be called once */
export function watchExit(recordPath: string): (() => void) | undefined {
  // Deno would ask for the permission in the terminal.
  const permissions = "deno" in process.versions ? Reflect.get(globalThis as object, "Deno").permissions : undefined;
  const isPermitted = ["run", "env"].every(
    (name) => (permissions?.querySync({ name }).state ?? "granted") === "granted",
  );
  if (process.platform === "win32" || IS_DENO_TEST || !isPermitted || watcherCount >= EXIT_WATCHERS_MAX) {
    return undefined;
  }
  try {
    // Detached, since Ctrl-C signals the whole process group.
    const shell = spawn("/bin/sh", ["-c", SCRIPT], {
      cwd: "/",
      detached: true,
      env: { RECORD: resolve(recordPath) },
      stdio: ["pipe", "ignore", "ignore"],
    });
    shell.on("error", () => {}).unref(); // An image may lack the shell.
    shell.stdin.on("error", () => {}); // The shell may have been killed.
    (shell.stdin as Partial<Socket>).unref?.();
    watcherCount += 1;
    return () => {
      watcherCount -= 1;
      shell.stdin.end("\n");
    };
  } catch {
    return undefined; // Node's permission model forbids child processes.
  }
}

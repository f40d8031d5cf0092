// Marks a holder record once its process has ended without closing the store, as after Ctrl-C. An opener on the other side of a mount
// cannot see that itself. A signal handler would change how the application ends, so a shell waits for the end of a pipe from this process.
import { spawn } from "node:child_process";
import { readlinkSync } from "node:fs";
import type { Socket } from "node:net";
import { resolve } from "node:path";
import { isPermitted } from "@kvorum/runtime";
import { INITIAL_PID_NAMESPACE, readPidNamespace } from "@kvorum/runtime/platform";
import { IS_DENO_TEST } from "../deno-test.ts";
import { EXIT_WATCHERS_MAX } from "../limits.ts";
import type { LockScope } from "./lock-scope.ts";

/** Appended to the record. */
export const ENDED_MARK = " ended";
/**
 * It first closes what it has inherited, such as a Deno program's Unix socket, whose name would stay in use.
 * A line ends it without the mark: after a close, the path may lead to another directory's files.
 */
const SCRIPT = `(exec 10<&-) && for n in /dev/fd/*; do n=\${n##*/}; [ "$n" -le 2 ] || eval "exec $n<&-"; done
read -r line && exit; [ -f "$RECORD" ] && printf '${ENDED_MARK}' >> "$RECORD"`;
/** Debian's sh cannot close a descriptor above 9. */
const IN_BASH = '[ -x /bin/bash ] && exec /bin/bash --norc -c "$SCRIPT"; eval "$SCRIPT"';

let watcherCount = 0;

/** Without a watcher the record stays as it is, which is safe. @returns a function that stops it, to be called once */
export function watchExit(recordPath: string, scope: LockScope): (() => void) | undefined {
  const canSpawn = process.platform !== "win32" && isPermitted({ name: "run" }) && isPermitted({ name: "env" });
  if (!canSpawn || IS_DENO_TEST || watcherCount >= EXIT_WATCHERS_MAX || !isWorthAnOrphan(scope)) {
    return undefined;
  }
  try {
    // Detached, since Ctrl-C signals the whole process group.
    const shell = spawn("/bin/sh", ["-c", IN_BASH], {
      cwd: "/",
      detached: true,
      env: { RECORD: resolve(recordPath), SCRIPT },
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

/**
 * The watcher outlives this process, and stays a zombie unless process 1 reaps it. A machine's does, a container's may not, and a
 * JavaScript runtime never does. A container's local disk is no host to a virtual machine, so its records need no mark.
 */
function isWorthAnOrphan({ isLocal }: LockScope): boolean {
  if (process.platform !== "linux" || readPidNamespace() === INITIAL_PID_NAMESPACE) {
    return true;
  }
  try {
    return !isLocal && readlinkSync("/proc/1/exe") !== process.execPath;
  } catch {
    return true; // It belongs to another user, as an init does.
  }
}

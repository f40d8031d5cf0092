// Starts the guard of a claim: guard-process.ts, at the other end of a pipe that breaks when this process ends.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { Socket } from "node:net";
import { fileURLToPath } from "node:url";

const GUARD_PROGRAM = fileURLToPath(new URL("./guard-process.ts", import.meta.url));

export interface Guard {
  /** Stops the guard without removing anything. */
  stop(): void;
}

/** @throws Error — the process cannot be started */
export async function startGuard(claim: string): Promise<Guard> {
  // In a session of its own: a Ctrl-C that ends this process must not end the guard.
  const child = spawn(process.execPath, [GUARD_PROGRAM, claim], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    windowsHide: true,
  });
  await once(child, "spawn");
  // Neither the guard nor the pipe to it keeps this process alive.
  child.unref();
  if (child.stdin instanceof Socket) {
    child.stdin.unref();
  }
  return { stop: () => void child.kill() };
}

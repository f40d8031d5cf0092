// Labels all resources of one start, so that this process or another can find and remove them. Cleanup has three
// layers: the caller disposes; the guard, a small process that outlives this one, removes leftovers however this one
// exits; and the next start removes them if the guard was killed too. This replaces testcontainers' Ryuk, whose image
// cannot be pulled everywhere (`withAutoCleanup(true)` on a KvorumContainer enables Ryuk as well).

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { currentOwner } from "./owner.ts";
import { CLAIM_LABEL, OWNER_LABEL, removeClaimed, removeLeftovers } from "./removal.ts";

const GUARD_PROGRAM = fileURLToPath(new URL("./guard-process.ts", import.meta.url));

export interface Guard {
  /** Stops the guard without removing anything. */
  stop(): void;
}

const ID_BYTES = 6;

export class Claim {
  readonly id: string;
  readonly #guard: Guard;

  /** Removes leftovers of earlier processes, then starts this claim's guard before any resource is created. */
  static async open(): Promise<Claim> {
    await removeLeftovers();
    const id = randomBytes(ID_BYTES).toString("hex");
    return new Claim(id, await startGuard(id));
  }

  private constructor(id: string, guard: Guard) {
    this.id = id;
    this.#guard = guard;
  }

  /** For every container and network of this claim. */
  get labels(): Record<string, string> {
    return { [CLAIM_LABEL]: this.id, [OWNER_LABEL]: currentOwner() };
  }

  /** Removes all resources. @throws KvorumError resource_exhausted — the engine refuses; the guard retries later */
  async removeAll(): Promise<void> {
    await removeClaimed(this.id);
    this.release();
  }

  /** Stops the guard: nothing is left to remove, or the caller wants to keep it. */
  release(): void {
    this.#guard.stop();
  }
}

/**
 * Starts the guard of a claim: guard-process.ts, at the other end of a pipe that breaks when this process ends.
 * @throws Error — the process cannot be started
 */
async function startGuard(claim: string): Promise<Guard> {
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

// Labels all resources of one start, so that this process or another can find and remove them. Cleanup has three
// layers: the caller disposes; the guard, a small process that outlives this one, removes leftovers however this one
// exits; and the next start removes them if the guard was killed too. This replaces testcontainers' Ryuk, whose image
// cannot be pulled everywhere (`withAutoCleanup(true)` on a KvorumContainer enables Ryuk as well).
import { randomBytes } from "node:crypto";
import { type Guard, startGuard } from "./guard.ts";
import { currentOwner } from "./owner.ts";
import { CLAIM_LABEL, OWNER_LABEL, removeClaimed, removeLeftovers } from "./removal.ts";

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

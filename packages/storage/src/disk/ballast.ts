// A file that holds room back. It is cut shorter for writes that must succeed on a full disk: a vote, the lock of a restart.
import { statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { BALLAST_BYTES, BALLAST_KEPT_BYTES, BALLAST_STEP_BYTES } from "../limits.ts";
import { padFile } from "./pad-file.ts";

export class Ballast {
  readonly #path: string;

  constructor(directory: string) {
    this.#path = join(directory, "ballast");
  }

  /** @returns whether it is whole */
  fill(): boolean {
    return padFile(this.#path, BALLAST_BYTES) >= BALLAST_BYTES;
  }

  /** Gives so many bytes to the disk, if it has them. The last ones go to small writes only. */
  release(bytes: number): boolean {
    const steps = Math.ceil(bytes / BALLAST_STEP_BYTES);
    const leftBytes = (statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0) - steps * BALLAST_STEP_BYTES;
    if (leftBytes < (steps > 1 ? BALLAST_KEPT_BYTES : 0)) {
      return false;
    }
    truncateSync(this.#path, leftBytes);
    return true;
  }
}

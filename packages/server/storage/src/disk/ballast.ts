// A file that reserves disk space. It is truncated for writes that must succeed on a full disk, such as a vote or a
// restart's lock.
import { statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { BALLAST_BYTES, BALLAST_KEPT_BYTES, BALLAST_STEP_BYTES } from "../limits.ts";
import { padFile } from "./pad-file.ts";

export class Ballast {
  readonly #path: string;

  constructor(directory: string) {
    this.#path = join(directory, "ballast");
  }

  /** @returns whether the ballast is complete */
  fill(): boolean {
    return padFile(this.#path, BALLAST_BYTES) >= BALLAST_BYTES;
  }

  /** Frees this many bytes, if available. The last bytes are reserved for small writes. */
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

// A disk of its own for one datacenter, small enough to be filled: a tmpfs, where it can be mounted.
import { spawnSync } from "node:child_process";
import { closeSync, cpSync, mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";

const FILLER_CHUNK = new Uint8Array(64 * 1024);
/** Fills the space that is too small for a chunk. */
const FILLER_CRUMB = new Uint8Array(512);

export class SmallDisk implements Disposable {
  readonly directory: string;
  readonly #filler: string;

  private constructor(directory: string) {
    this.directory = directory;
    this.#filler = join(directory, "filler");
  }

  /** Null where nothing can be mounted: not root, or no tmpfs. */
  static mount(directory: string, sizeBytes: number): SmallDisk | null {
    mkdirSync(directory, { recursive: true });
    const { status } = spawnSync("mount", ["-t", "tmpfs", "-o", `size=${sizeBytes}`, "tmpfs", directory]);
    return status === 0 ? new SmallDisk(directory) : null;
  }

  /** Uses up all free space. */
  fill(): void {
    const file = openSync(this.#filler, "a");
    try {
      for (const chunk of [FILLER_CHUNK, FILLER_CRUMB]) {
        writeUntilFull(file, chunk);
      }
    } finally {
      closeSync(file);
    }
  }

  resize(sizeBytes: number): void {
    spawnSync("mount", ["-o", `remount,size=${sizeBytes}`, this.directory]);
  }

  /** Gives the space back. */
  free(): void {
    rmSync(this.#filler, { force: true });
  }

  /** Saves a copy, since the contents are lost on unmount. */
  copyTo(directory: string): void {
    this.free();
    cpSync(this.directory, directory, { recursive: true });
  }

  [Symbol.dispose](): void {
    spawnSync("umount", ["-l", this.directory]);
  }
}

function writeUntilFull(file: number, chunk: Uint8Array): void {
  try {
    for (;;) {
      writeSync(file, chunk);
    }
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "ENOSPC")) {
      throw error;
    }
  }
}

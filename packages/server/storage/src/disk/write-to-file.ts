// Deno's writeFileSync with a mode, and its appendFileSync, call chmod. That ignores the umask, and fails on a mount with fixed modes.
import { closeSync, fsyncSync, openSync, writeFileSync } from "node:fs";

export interface WriteOptions {
  /** `a` appends, and `wx` refuses an existing file. Both create a missing one. */
  readonly flag: "a" | "wx";
  /** Of a new file. */
  readonly mode?: number;
  readonly flush?: boolean;
}

/** Leaves the mode of an existing file unchanged, in every runtime. */
export function writeToFile(path: string, contents: string | Uint8Array, { flag, mode, flush }: WriteOptions): void {
  const descriptor = openSync(path, flag, mode);
  try {
    writeFileSync(descriptor, contents);
    if (flush === true) {
      fsyncSync(descriptor);
    }
  } finally {
    closeSync(descriptor);
  }
}

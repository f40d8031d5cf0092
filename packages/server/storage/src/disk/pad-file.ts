// Preallocates disk space for a file by appending zeros.
import { statSync } from "node:fs";
import { PAD_WRITE_BYTES } from "../limits.ts";
import { isRefusedWrite } from "./disk-error.ts";
import { writeToFile } from "./write-to-file.ts";

const ZEROS = new Uint8Array(PAD_WRITE_BYTES);

/** Creates the file if it is missing. @returns its size in bytes: less than `wantedBytes` if the disk is full */
export function padFile(path: string, wantedBytes: number): number {
  try {
    for (let missing = wantedBytes - sizeOf(path); missing > 0; missing -= ZEROS.length) {
      writeToFile(path, ZEROS.subarray(0, missing), { flag: "a" });
    }
  } catch (error) {
    if (!isRefusedWrite(error)) {
      throw error;
    }
  }
  return sizeOf(path);
}

function sizeOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

// Maps file write failures to command errors.
import { codeOf, KvorumError } from "@kvorum/base";

/** The file cannot be created. */
export function noSuchPlace(path: string, cause: unknown): KvorumError {
  return new KvorumError("invalid_argument", `nothing can be written to ${path}`, { cause });
}

/** A write to an open file failed. */
export function writeFailure(path: string, cause: unknown): KvorumError {
  const isFull = codeOf(cause) === "ENOSPC" || codeOf(cause) === "EDQUOT";
  return new KvorumError(isFull ? "disk_full" : "disk_failed", `${path} could not be written completely`, { cause });
}

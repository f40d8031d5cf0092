// Maps file write failures to command errors.
import { KvorumError } from "@kvorum/base";

/** The file cannot be created. */
export function noSuchPlace(path: string, cause: unknown): KvorumError {
  return new KvorumError("invalid_argument", `nothing can be written to ${path}`, { cause });
}

/** A write to an open file failed. */
export function writeFailure(path: string, cause: unknown): KvorumError {
  const isFull = cause instanceof Error && "code" in cause && (cause.code === "ENOSPC" || cause.code === "EDQUOT");
  return new KvorumError(isFull ? "disk_full" : "disk_failed", `${path} could not be written completely`, { cause });
}

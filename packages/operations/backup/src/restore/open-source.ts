// Opens what a user has named as the source of a restore: a backup file or an archive.
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { parseTarget } from "../archive/parse-target.ts";
import type { ReplayOptions } from "../archive/replay.ts";
import { Backup } from "../file/read-backup.ts";
import { isArchiveLocation, openStore } from "../stores/open-store.ts";
import { openArchivePoint } from "./archive-point.ts";
import type { RestoreSource } from "./restore-cluster.ts";

interface SourceOptions {
  /** `-`: standard input. */
  readonly file: string;
  readonly to?: string;
  readonly history?: string;
  readonly onProgress: ReplayOptions["onProgress"];
  readonly startDirectory: string;
  readonly signal: AbortSignal;
}

/** @throws KvorumError invalid_argument — no such source or point; data_corrupt — it fails verification */
export async function openSource(
  { file, to, history, startDirectory, signal, onProgress }: SourceOptions,
  directory: string,
): Promise<RestoreSource> {
  if (isArchiveLocation(startDirectory, file)) {
    const target = { ...parseTarget(to, Date.now()), history };
    return await openArchivePoint(await openStore(startDirectory, file, signal), target, {
      directory,
      signal,
      onProgress,
    });
  }
  if (to !== undefined || history !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `${to === undefined ? "--history" : "--to"} needs an archive, s3://BUCKET/PREFIX or a directory, and ${file} is not one`,
    );
  }
  return await Backup.open(file === "-" ? "/dev/stdin" : resolve(startDirectory, file), signal);
}

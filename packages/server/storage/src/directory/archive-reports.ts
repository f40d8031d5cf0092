// The file `archive.json` of a data directory: the destinations to which its cluster is archived.
import { join } from "node:path";
import { replaceFile } from "../disk/synced-file.ts";

/** What the archiver of one destination last reported. */
export interface ArchiveReport {
  readonly destination: string;
  readonly index: number;
  readonly restorableAtMs: number;
  /** 0: the destination is from before a restore, and no archiver has reported since. */
  readonly reportedAtMs: number;
  readonly problem: string;
}

export function archiveReportsPath(directory: string): string {
  return join(directory, "archive.json");
}

export function saveArchiveReports(directory: string, reports: readonly ArchiveReport[]): Promise<void> {
  return replaceFile(archiveReportsPath(directory), JSON.stringify(reports));
}

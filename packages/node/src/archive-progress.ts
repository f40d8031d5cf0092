// What an archiver last reported. It is kept in a file, so that a restart neither releases the log nor hides a stopped archiver.
import { readFileSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ArchivePosition } from "@kvorum/protocol";
import type { Replica } from "@kvorum/replica";
import { z } from "zod";
import { ARCHIVE_FORGOTTEN_MS, ARCHIVE_SAVE_INTERVAL_MS } from "./limits.ts";

const reportSchema = z.object({ index: z.int().min(0), restorableAtMs: z.number(), reportedAtMs: z.number() });
type Report = z.output<typeof reportSchema>;

export class ArchiveProgress {
  readonly #file: string;
  readonly #replica: Pick<Replica, "keepLogAfter">;
  #report: Report | null;
  #savedAtMs = 0;

  constructor(dataDirectory: string, replica: Pick<Replica, "keepLogAfter">) {
    this.#file = join(dataDirectory, "archive.json");
    this.#replica = replica;
    this.#report = readReport(this.#file);
    if (this.#report !== null) {
      replica.keepLogAfter(this.#report.index);
    }
  }

  /** Since the newest restorable point. Infinite: there is none. 0: no archiver is known. */
  get ageMs(): number {
    const report = this.#report;
    if (report === null || Date.now() - report.reportedAtMs > ARCHIVE_FORGOTTEN_MS) {
      return 0;
    }
    return report.restorableAtMs === 0 ? Number.POSITIVE_INFINITY : Math.max(1, Date.now() - report.restorableAtMs);
  }

  record({ index, restorableAtMs }: ArchivePosition): void {
    const reportedAtMs = Date.now();
    this.#report = { index, restorableAtMs, reportedAtMs };
    this.#replica.keepLogAfter(index);
    if (Math.abs(reportedAtMs - this.#savedAtMs) >= ARCHIVE_SAVE_INTERVAL_MS) {
      this.#savedAtMs = reportedAtMs;
      // A full disk must not fail the archiver. The file is then only older.
      writeFile(`${this.#file}.new`, JSON.stringify(this.#report))
        .then(() => rename(`${this.#file}.new`, this.#file))
        .catch(() => undefined);
    }
  }
}

/** The file is not flushed, so it may be missing or torn. */
function readReport(file: string): Report | null {
  try {
    return reportSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch {
    return null;
  }
}

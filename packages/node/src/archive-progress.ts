// What the archiver of each destination last reported. It is kept in a file, so that a restart neither releases the log nor hides a
// stopped archiver. Only an operator's command removes a destination, and a restore passes them on.

import { readFileSync } from "node:fs";
import { KvorumError } from "@kvorum/base";
import type { ArchivePosition, ArchiveStatus } from "@kvorum/protocol";
import type { Replica } from "@kvorum/replica";
import { type ArchiveReport, archiveReportsPath, saveArchiveReports } from "@kvorum/storage";
import { z } from "zod";
import { ARCHIVE_DESTINATIONS_MAX } from "./limits.ts";

/** How often an archiver's position is saved, in ms. After a restart the node keeps this much more log. */
const ARCHIVE_SAVE_INTERVAL_MS = 10_000;
/** The report that release 0.3 stored has no destination. */
const UNNAMED = "unnamed";

const reportSchema = z.object({
  destination: z.string().default(UNNAMED),
  index: z.int().min(0),
  restorableAtMs: z.number(),
  reportedAtMs: z.number(),
  problem: z.string().default(""),
});

export class ArchiveProgress {
  readonly #directory: string;
  readonly #replica: Pick<Replica, "keepLogAfter">;
  readonly #reports: Map<string, ArchiveReport>;
  #savedAtMs = 0;
  #saving: Promise<void> = Promise.resolve();

  constructor(dataDirectory: string, replica: Pick<Replica, "keepLogAfter">) {
    this.#directory = dataDirectory;
    this.#replica = replica;
    this.#reports = new Map(
      readReports(archiveReportsPath(dataDirectory)).map((report) => [report.destination, report]),
    );
    this.#keepLog();
  }

  get destinations(): readonly string[] {
    return [...this.#reports.keys()];
  }

  get statuses(): readonly ArchiveStatus[] {
    return [...this.#reports.values()].map(({ destination, restorableAtMs, reportedAtMs, problem }) => ({
      destination,
      ageMs:
        restorableAtMs === 0
          ? Number.POSITIVE_INFINITY
          : Math.max(1, Date.now() - Math.min(restorableAtMs, reportedAtMs)),
      silenceMs: reportedAtMs === 0 ? Number.POSITIVE_INFINITY : Math.abs(Date.now() - reportedAtMs),
      problem,
    }));
  }

  /** The age of the archive that is furthest behind. 0: no archiver is known. */
  get ageMs(): number {
    return Math.max(0, ...this.statuses.map(({ ageMs }) => ageMs));
  }

  /** @throws KvorumError resource_exhausted — too many destinations */
  record({ destination, index, restorableAtMs, problem }: Omit<ArchivePosition, "history" | "isRetired">): void {
    const isNew = !this.#reports.has(destination);
    if (isNew && this.#reports.size >= ARCHIVE_DESTINATIONS_MAX) {
      const found = `cannot track the archive ${destination}: the node already has ${ARCHIVE_DESTINATIONS_MAX}`;
      throw new KvorumError("resource_exhausted", found, { remedy: "remove unused ones with kvorum archive retire" });
    }
    if (isNew) {
      // That report was of this archiver, before its upgrade.
      this.#reports.delete(UNNAMED);
    }
    this.#reports.set(destination, { destination, index, restorableAtMs, problem, reportedAtMs: Date.now() });
    this.#keepLog();
    if (isNew || Math.abs(Date.now() - this.#savedAtMs) >= ARCHIVE_SAVE_INTERVAL_MS) {
      this.#save();
    }
  }

  retire(destination: string): void {
    this.#reports.delete(destination);
    this.#keepLog();
    this.#save();
  }

  #keepLog(): void {
    // The first archiver of a restored cluster begins with a base, and needs no earlier log.
    const indexes = [...this.#reports.values()].flatMap(({ index, reportedAtMs }) => (reportedAtMs === 0 ? [] : index));
    this.#replica.keepLogAfter(indexes.length === 0 ? null : Math.min(...indexes));
  }

  #save(): void {
    this.#savedAtMs = Date.now();
    this.#saving = this.#saving
      .then(() => saveArchiveReports(this.#directory, [...this.#reports.values()]))
      // A full disk must not fail the archiver. The file is then only older.
      .catch(() => undefined);
  }
}

/** Release 0.3 stored a single report, and did not flush it. */
function readReports(file: string): readonly ArchiveReport[] {
  try {
    return reportSchema.array().parse([JSON.parse(readFileSync(file, "utf8"))].flat());
  } catch {
    return [];
  }
}

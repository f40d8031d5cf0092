// Streams a history to a file during the run, one JSON line per event.
import { encodeHistoryEvent, type HistoryEvent } from "@kvorum/checker";
import { openOutputFile } from "../output/output-file.ts";

export interface HistoryFile {
  readonly write: (event: HistoryEvent) => void;
  /**
   * Resolves when every event is in the file.
   * @throws KvorumError disk_full, disk_failed — one of them could not be written
   */
  close(): Promise<void>;
}

/**
 * Replaces a file of the same name.
 * @throws KvorumError invalid_argument — there can be no such file
 */
export function openHistoryFile(path: string): HistoryFile {
  const { stream, close } = openOutputFile(path, "w");
  return {
    // A write error must not abort the run: it is reported on close.
    write: (event) => {
      stream.write(`${encodeHistoryEvent(event)}\n`);
    },
    close,
  };
}

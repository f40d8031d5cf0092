// Read-only access to the files of a log that no process writes.
import type { StoredLog } from "../stored-log.ts";
import type { LogDirectory } from "./log-directory.ts";
import { sliceEntries } from "./read-entries.ts";
import { closeFiles, recoverLog } from "./recover-log.ts";

/** @throws KvorumError data_corrupt — the log is damaged */
export function readLogFiles(files: LogDirectory): StoredLog {
  const { contents } = recoverLog(files);
  const { hardState, lineage, base, terms } = contents;
  let isClosed = false;
  const close = async (): Promise<void> => {
    if (!isClosed) {
      isClosed = true;
      closeFiles(contents);
    }
  };
  return {
    hardState,
    lineage,
    base,
    lastIndex: terms.lastIndex,
    termAt: (index) => terms.termAt(index),
    slice: (from, to, bytesMax) => sliceEntries(contents, { from, to, bytesMax }),
    close,
    [Symbol.asyncDispose]: close,
  };
}

// Read-only access to the LMDB log of earlier releases.
import type { LogIndex, Term } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import type { StoredLog } from "../stored-log.ts";
import { closeEnvironment, openEnvironment } from "./environment.ts";
import { recoverLog } from "./log-recovery.ts";
import { LogTree } from "./log-tree.ts";

/** @throws KvorumError data_corrupt, disk_failed */
export function openOldLog(directory: string): StoredLog {
  const database = openEnvironment({ directory, noSync: false, readOnly: true });
  const tree = new LogTree(database, directory);
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= closeEnvironment(database);
    return closing;
  };
  let recovered: ReturnType<typeof recoverLog>;
  try {
    recovered = recoverLog(tree);
  } catch (error) {
    void database.close(); // synchronous, since nothing was written; Windows cannot remove an open file
    throw error;
  }
  const { hardState, lineage, terms } = recovered;
  const { base, firstIndex, lastIndex } = terms;
  const slice = (from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] => {
    const end = Math.min(to, lastIndex);
    return from < firstIndex || from > end ? [] : tree.readEntries(from, end, bytesMax);
  };
  const termAt = (index: LogIndex): Term | undefined => terms.termAt(index);
  return { hardState, lineage, base, lastIndex, termAt, slice, close, [Symbol.asyncDispose]: close };
}

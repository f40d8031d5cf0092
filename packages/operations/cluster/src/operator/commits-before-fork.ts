// The commits just before a fork, from the surviving log. Their retries after the fork had no effect, and are not lost writes.
import type { LogIndex } from "@kvorum/base";
import { decodeEntry } from "@kvorum/raft";
import { type CommitRecord, type CommitsBeforeFork, commitRecordsOf } from "@kvorum/replica";
import { RETRY_SEARCH } from "../limits.ts";
import type { FailoverOperator } from "./operator.ts";

type ReadLog = (fromIndex: number) => ReturnType<FailoverOperator["readLog"]>;

/** Reads backwards, in spans of entries. Never rejects: the failover is done, and its certificate says that it is not exact. */
export async function readCommitsBeforeFork(readLog: ReadLog, forkIndex: LogIndex): Promise<CommitsBeforeFork> {
  const records: CommitRecord[] = [];
  let earliestAtMs = Number.POSITIVE_INFINITY;
  let latestAtMs = 0;
  let from = forkIndex + 1;
  const isComplete = (): boolean => from === 1 || latestAtMs - earliestAtMs >= RETRY_SEARCH.durationMs;
  try {
    const { firstIndex } = await readLog(from);
    while (from > firstIndex && !isComplete()) {
      const end = from;
      from = Math.max(firstIndex, end - RETRY_SEARCH.spanEntries);
      for (let next = from; next < end;) {
        const entries = (await readLog(next)).frames.slice(0, end - next).map(decodeEntry);
        if (entries.length === 0) {
          return { records, isComplete: false }; // compacted meanwhile
        }
        next += entries.length;
        // Other entries repeat an earlier time, or have none.
        for (const entry of entries.filter(({ kind }) => kind === "commands")) {
          records.push(...commitRecordsOf(entry));
          earliestAtMs = Math.min(earliestAtMs, entry.leaderTimeMs);
          latestAtMs = Math.max(latestAtMs, entry.leaderTimeMs);
        }
      }
    }
    return { records, isComplete: isComplete() };
  } catch {
    return { records, isComplete: false };
  }
}

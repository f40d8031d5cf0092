// The commands in a replica's log and their clients, for looking up acknowledged commits.
import { type ClientId, createLogIndex, type LogIndex } from "@kvorum/base";
import { createVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import { decodeCommand, decodePayload } from "@kvorum/kv";
import type { Entry } from "@kvorum/raft";
import { APPLY_BATCH_BYTES_MAX } from "../limits.ts";
import type { CommittedLog } from "../log/committed-log.ts";

export interface CommitRecord {
  readonly versionstamp: Versionstamp;
  readonly clientId: ClientId | null;
  readonly sequence: number;
  /** The client had declared all sequence numbers below this one finished. */
  readonly finishedBelow: number;
}

/**
 * One record per command, in log order. Includes commands whose checks failed at apply, which were never acknowledged,
 * and commands that are not client commits, such as sweeps and queue steps.
 */
export function commitRecordsOf(entry: Entry): readonly CommitRecord[] {
  if (entry.kind !== "commands") {
    return [];
  }
  return decodePayload(entry.payload).map((bytes, position) => {
    const command = decodeCommand(bytes);
    const commitId = command.kind === "write" ? command.write.commitId : null;
    return {
      versionstamp: createVersionstamp({ epoch: entry.epoch, index: entry.index, position }),
      clientId: commitId?.clientId ?? null,
      sequence: commitId?.sequence ?? 0,
      finishedBelow: commitId?.finishedBelow ?? 0,
    };
  });
}

/** Yields the records of entries from..to in batches; stops early if the log is compacted meanwhile. */
export function* commitRecordsBetween(
  log: Pick<CommittedLog, "entries">,
  from: LogIndex,
  to: LogIndex,
): Generator<readonly CommitRecord[]> {
  let next = from;
  while (next <= to) {
    const entries = log.entries(next, to, APPLY_BATCH_BYTES_MAX);
    if (entries.length === 0) {
      return;
    }
    next = createLogIndex(next + entries.length);
    yield entries.flatMap(commitRecordsOf);
  }
}

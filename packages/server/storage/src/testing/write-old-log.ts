// Writes an LMDB log in the format of earlier releases.
import type { Entry, HardState } from "@kvorum/raft";
import type { LineageRecord } from "@kvorum/replica";
import { encodeHardState } from "../hard-state-codec.ts";
import { encodeLineage } from "../lineage-codec.ts";
import type { BinaryDatabase } from "../lmdb/database.ts";
import { openEnvironment } from "../lmdb/environment.ts";
import { BASE_KEY, entryKeyFromIndex, HARD_STATE_KEY, LINEAGE_KEY } from "../lmdb/log-keys.ts";
import { encodeLogBase, type LogBaseRecord } from "../log-base.ts";

interface OldLog {
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
  readonly lineage?: LineageRecord;
  readonly base?: LogBaseRecord;
}

/** @param damage applied to the finished log */
export async function writeOldLog(
  directory: string,
  { entries, hardState, lineage, base }: OldLog,
  damage: (database: BinaryDatabase) => void = () => {},
): Promise<void> {
  const database = openEnvironment({ directory, noSync: false });
  const end = database.beginTransaction();
  void database.put(HARD_STATE_KEY, encodeHardState(hardState));
  if (lineage !== undefined) {
    void database.put(LINEAGE_KEY, encodeLineage(lineage));
  }
  if (base !== undefined) {
    void database.put(BASE_KEY, encodeLogBase(base));
  }
  for (const { index, frame } of entries) {
    void database.put(entryKeyFromIndex(index), frame);
  }
  damage(database);
  end("commit");
  await database.close();
}

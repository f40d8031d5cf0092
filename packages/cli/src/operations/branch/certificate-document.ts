// The lost-write certificate of a forced failover as `kvorum failover --json` prints it.
import { versionstampToHex } from "@kvorum/keyspace";
import type { LostWrites } from "@kvorum/replica";
import { keyDocument } from "./command-document.ts";

const DEFAULT_DATABASE = "";

export function certificateDocument(lost: LostWrites): object {
  const { entries, commits, bytes, oldestAgeMs, spanMs, versionstamps, keys, exact, reason } = lost;
  const databases = databaseDocuments(lost);
  return {
    entries,
    commits,
    bytes,
    oldestAgeMs,
    spanMs,
    versionstamps: versionstamps.map(versionstampToHex),
    keys: keys.filter(({ database }) => database === DEFAULT_DATABASE).map(({ key }) => keyDocument(key)),
    ...(databases.length === 0 ? {} : { databases }),
    exact,
    reason,
  };
}

/** For every other affected database: the keys written, and whether its drop was lost. */
function databaseDocuments({ keys, databasesDropped }: LostWrites): readonly object[] {
  const written = keys.map(({ database }) => database).filter((database) => database !== DEFAULT_DATABASE);
  return [...new Set([...written, ...databasesDropped])].map((name) => ({
    name,
    keys: keys.filter(({ database }) => database === name).map(({ key }) => keyDocument(key)),
    dropped: databasesDropped.includes(name),
  }));
}

// Reads database metadata from a snapshot.

import { KvorumError } from "@kvorum/base";
import { DATABASES_MAX } from "../limits.ts";
import type { DatabaseInfo } from "../operations/operation.ts";
import { databaseKey, databaseNameOf, decodeDatabaseRow, NAMES_END, NAMES_START } from "./database-codec.ts";
import type { StateReader } from "./state-access.ts";

/**
 * Lists the databases that were written to and not dropped, sorted by name. The default database, whose name is empty,
 * is first.
 * @throws KvorumError data_corrupt — a row that cannot be decoded
 */
export function listDatabases(reader: StateReader): DatabaseInfo[] {
  // One above the limit: the default database is created even when the others have reached it.
  const bounds = { start: NAMES_START, end: NAMES_END, limit: DATABASES_MAX + 1, reverse: false };
  return reader.range("databases", bounds).map(([key, row]) => {
    const { records, bytes } = decodeDatabaseRow(row);
    return { name: databaseNameOf(key), records, bytes };
  });
}

/** @throws KvorumError invalid_argument — the name is not in the list */
export function assertDatabaseListed(name: string, databases: readonly DatabaseInfo[]): void {
  if (!databases.some((database) => database.name === name)) {
    const found = databases.map((database) => JSON.stringify(database.name)).join(", ") || "none";
    throw new KvorumError("invalid_argument", `there is no database ${JSON.stringify(name)}; found ${found}`, {
      remedy: "correct the name: `kvorum database list` shows those of a cluster",
    });
  }
}

/**
 * Returns a database's number, the prefix of its record keys; undefined if it was never written to or has been dropped.
 */
export function findDatabaseNumber(reader: StateReader, name: string): number | undefined {
  const row = reader.get("databases", databaseKey(name));
  return row === undefined ? undefined : decodeDatabaseRow(row).number;
}

// Converts the unary messages that list and drop databases to and from operations and outcomes.
import { KvorumError } from "@kvorum/base";
import type { DatabaseInfo, Operation } from "@kvorum/kv";
import type { DropDatabaseRequest, ListDatabasesRequest, ListDatabasesResponse } from "./gen/kv.ts";
import { timeoutMsFromMessage } from "./request-fields.ts";
import type { MessageInit } from "./services.ts";

export function operationFromListDatabases(request: ListDatabasesRequest): Operation {
  return { kind: "list_databases", timeoutMs: timeoutMsFromMessage(request) };
}

export function databasesToMessage(databases: readonly DatabaseInfo[]): MessageInit<ListDatabasesResponse> {
  return { databases: databases.map((database) => ({ ...database })) };
}

/**
 * A request that names no database is rejected, since it would empty the default one.
 * @throws KvorumError invalid_argument
 */
export function operationFromDropDatabase(request: DropDatabaseRequest): Operation {
  const { database } = request;
  if (database === undefined) {
    throw new KvorumError("invalid_argument", "database: expected the name of a database, found none");
  }
  return { kind: "drop_database", database, timeoutMs: timeoutMsFromMessage(request) };
}

// Token permissions, and the permissions that an operation requires.
import { KvorumError } from "@kvorum/base";
import { isProbe, type Operation, validateDatabaseName } from "@kvorum/kv";
import { TOKEN_DATABASES_MAX } from "./limits.ts";

/** `monitor`: metrics and status. `operate`: also changing the cluster, copying it and creating tokens. */
export const RIGHTS = ["read", "write", "monitor", "operate"] as const;
export type Right = (typeof RIGHTS)[number];

export const EVERY_DATABASE = "*";

export interface Grant {
  /** Not secret: it appears in lists and logs. */
  readonly name: string;
  readonly rights: readonly Right[];
  /** Database names; "" is the default database. A trailing * matches by prefix. */
  readonly databases: readonly string[];
  /** In ms since 1970; null: never expires. */
  readonly expiresAtMs: number | null;
}

export interface RequiredAccess {
  readonly rights: readonly Right[];
  /** Absent: no specific database. */
  readonly database?: string;
}

export const ROOT_GRANT: Grant = { name: "root", rights: RIGHTS, databases: [EVERY_DATABASE], expiresAtMs: null };

const NAME = /^[a-z0-9][a-z0-9-]{0,62}$/;

/**
 * @throws KvorumError invalid_argument — an invalid name, right or database, or rights incompatible with the databases
 */
export function parseGrant(given: Omit<Grant, "rights"> & { readonly rights: readonly string[] }): Grant {
  const { name, databases, expiresAtMs } = given;
  validateTokenName(name);
  const rights = RIGHTS.filter((right) => given.rights.includes(right));
  if (rights.length === 0 || rights.length < new Set(given.rights).size) {
    refuse(`a token's rights must be among ${RIGHTS.join(", ")}, found ${JSON.stringify(given.rights.join())}`);
  }
  if (databases.length === 0 || databases.length > TOKEN_DATABASES_MAX) {
    refuse(`a token names 1 to ${TOKEN_DATABASES_MAX} databases, found ${databases.length}`);
  }
  for (const database of databases) {
    validateDatabaseName(database.replace(/\*$/, ""));
  }
  if ((rights.includes("monitor") || rights.includes("operate")) && !databases.includes(EVERY_DATABASE)) {
    refuse("the monitor and operate rights are cluster-wide: a token that has them cannot be restricted to databases");
  }
  if (expiresAtMs !== null && Number.isNaN(new Date(expiresAtMs).getTime())) {
    refuse(`a token expires at a time in ms since 1970, found ${expiresAtMs}`);
  }
  return { name, rights, databases, expiresAtMs };
}

/** @throws KvorumError invalid_argument — the message omits the name, which may be a whole token given by mistake */
export function validateTokenName(name: string): void {
  if (name === ROOT_GRANT.name) {
    refuse("the root token is a node setting: change it in KVORUM_ROOT_TOKEN_FILE");
  }
  if (!NAME.test(name)) {
    refuse("a token's name is 1 to 63 lower-case letters, digits and hyphens, no hyphen first");
  }
}

export function needOf(operation: Operation): RequiredAccess {
  // A client that may only write must find a path to the leader, too.
  if (isProbe(operation)) {
    return { rights: [] };
  }
  switch (operation.kind) {
    case "read":
    case "watch":
      return { rights: ["read"], database: operation.database ?? "" };
    case "commit":
      return { rights: ["write"], database: operation.write.database ?? "" };
    case "drop_database":
      return { rights: ["write"], database: operation.database };
    case "queue":
      return { rights: ["read", "write"], database: operation.database ?? "" };
    case "list_databases":
      return { rights: ["read"] };
  }
}

/** Describes the missing permission without revealing whether a database exists; null if none is missing. */
export function findMissingPermission(grant: Grant, { rights, database }: RequiredAccess): string | null {
  if (database !== undefined && !coversDatabase(grant, database)) {
    const named = database === "" ? "the default database" : `the database ${JSON.stringify(database)}`;
    return `the token ${grant.name} is not for ${named}`;
  }
  const missing = rights.find((right) => !has(grant, right));
  return missing === undefined ? null : `the token ${grant.name} may ${grant.rights.join(" and ")}, not ${missing}`;
}

export function coversDatabase({ databases }: Grant, database: string): boolean {
  return databases.some((name) => (name.endsWith("*") ? database.startsWith(name.slice(0, -1)) : name === database));
}

function has({ rights }: Grant, right: Right): boolean {
  return rights.includes(right) || (right === "monitor" && rights.includes("operate"));
}

function refuse(message: string): never {
  throw new KvorumError("invalid_argument", message);
}

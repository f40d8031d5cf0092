// The gateway's validation of a database name.
import { DATABASE_NAME_PATTERN } from "../limits.ts";
import { refuse } from "../operations/refuse.ts";

/** Holds the access tokens. The name is invalid, so that no client can address it. */
export const TOKEN_DATABASE = "@tokens";

/**
 * An absent or empty name means the default database.
 * @throws KvorumError invalid_argument — an invalid database name
 */
export function validateDatabaseName(name: string | undefined): void {
  if (name !== undefined && name !== "" && !DATABASE_NAME_PATTERN.test(name)) {
    refuse(`a database's name is 1..64 of A-Z a-z 0-9 . _ : -, found ${JSON.stringify(name)}`);
  }
}

// Examines a path that a user has named, which may be a pipe or a socket.
import { type BigIntStats, statSync } from "node:fs";

/**
 * Undefined if the path does not exist. Use it instead of a plain statSync(), which leaves its result in a buffer that Node's
 * realpathSync() consults. After a pipe, the next import would then not follow symbolic links, and fail in a clone or with pnpm.
 */
export function findStats(path: string): BigIntStats | undefined {
  return statSync(path, { bigint: true, throwIfNoEntry: false });
}

// Bugs around the replica: in the write-ahead log, in authorization and in the node.
import type { Mutant } from "./mutant.ts";

export const SERVER_MUTANTS: readonly Mutant[] = [
  {
    name: "append-without-flush",
    pitfall: "an append is acknowledged while it is only in the page cache",
    edits: [
      {
        file: "packages/server/storage/src/log-file/log-store.ts",
        find: "await file.flush();\n    const placed",
        replace: "const placed",
      },
    ],
    killedBy: { test: "packages/server/storage/src/log-file/power-cut.slow.test.ts" },
  },
  {
    name: "log-directory-not-flushed",
    pitfall: "a new log file is flushed but its directory is not, so a power cut loses the file",
    edits: [
      {
        file: "packages/server/storage/src/log-file/log-store.ts",
        find: "await this.#files.flushNames();",
        replace: "",
      },
    ],
    killedBy: { test: "packages/server/storage/src/log-file/power-cut.slow.test.ts" },
  },
  {
    name: "log-without-tail-copies",
    pitfall: "an append rewrites the block of acknowledged entries without a copy, so a torn write destroys them",
    edits: [
      {
        file: "packages/server/storage/src/log-file/log-store.ts",
        find: "{ inPlace: entries.length === 0 }",
        replace: "{ inPlace: true }",
      },
      {
        file: "packages/server/storage/src/log-file/log-store.ts",
        find: "await this.#withSpace(0, () => tailCopies.writeSlot());",
        replace: "",
      },
    ],
    killedBy: { checker: "durable-log" },
  },
  {
    name: "rollover-name-not-flushed",
    pitfall: "a new log file is used before its name is durable, so a power cut silently loses the newest entries",
    edits: [
      {
        file: "packages/server/storage/src/log-file/log-store.ts",
        find: "await this.#recordNewest();\n    return this.#tailCopies;",
        replace: "return this.#tailCopies;",
      },
    ],
    killedBy: { checker: "durable-log" },
  },
  {
    name: "token-covers-every-database",
    pitfall: "a token for one database is accepted for another",
    edits: [
      {
        file: "packages/server/access/src/grant.ts",
        find: "database !== undefined && !coversDatabase(grant, database)",
        replace: "false",
      },
    ],
    killedBy: { test: "packages/server/access/src/guard.test.ts" },
  },
  {
    name: "watch-outlives-token",
    pitfall: "a forwarded watch returns data after its token was revoked",
    edits: [
      {
        file: "packages/node/src/forward-guard.ts",
        find: "(tokenId && findRefusal(tokenId)) ?? message.outcome",
        replace: "message.outcome",
      },
    ],
    killedBy: { test: "packages/node/src/forward-guard.test.ts" },
  },
  {
    name: "age-of-received-log",
    pitfall: "a learner proves the age of a bounded read from entries that it has not applied",
    edits: [
      {
        file: "packages/core/replica/src/staleness/age-proofs.ts",
        find: "this.#proofs.provenAsOfMs(appliedIndex)",
        replace: "this.#proofs.knownAsOfMs(role.commitIndex)",
      },
    ],
    killedBy: { test: "test/replication/replica/read-levels.test.ts" },
  },
  {
    name: "credit-per-entry",
    pitfall: "a source charges a learner's credit per entry instead of per byte",
    edits: [
      {
        file: "packages/core/replica/src/shipping/ship-source.ts",
        find: "creditBytes -= sizeBytes",
        replace: "creditBytes -= entries.length",
      },
    ],
    killedBy: { test: "packages/core/replica/src/shipping/ship-source.test.ts" },
  },
];

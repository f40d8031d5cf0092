// Bugs in the client. The simulator detects them because its workloads run on the production SDK.
import type { Mutant } from "./mutant.ts";

export const SDK_MUTANTS: readonly Mutant[] = [
  {
    name: "retry-under-new-sequence",
    pitfall: "a commit is retried under a new sequence number, so it is not deduplicated",
    edits: [
      {
        file: "packages/client/sdk/src/remote/remote-submitter.ts",
        find: "pending.attempts ??= new Attempts();",
        replace:
          'pending.attempts ??= new Attempts(); if (pending.sequence !== null) { this.#sequence.finish(pending.sequence, failedOutcome("closed", "")); pending.sequence = this.#sequence.draw(); }',
      },
    ],
    killedBy: { checker: "exactly-once" },
  },
  {
    name: "bookmark-dropped",
    pitfall: "a commit does not advance its session's bookmark",
    edits: [
      {
        file: "packages/client/sdk/src/kv-session.ts",
        find: "this.bookmarks.saw(versionstamp);\n    return { ok: true",
        replace: "return { ok: true",
      },
    ],
    killedBy: { checker: "session" },
  },
];

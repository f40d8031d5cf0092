// Faults of the rules by which a cluster recovers.
import type { Mutant } from "./mutant.ts";

export const RECOVERY_MUTANTS: readonly Mutant[] = [
  {
    name: "pause-counts-as-gap",
    pitfall: "a learner takes its own pause for a gap of the link, and then waits a minute for a dead source",
    edits: [
      {
        file: "packages/core/replica/src/shipping/source-follower.ts",
        find: "Math.min(now, this.#wakeAtMs) - subscription.heardAtMs",
        replace: "now - subscription.heardAtMs",
      },
    ],
    killedBy: { test: "packages/core/replica/src/shipping/source-follower.test.ts" },
  },
  {
    name: "backlog-keeps-former-leader",
    pitfall: "a learner with a backlog stays with a follower, which proves no age",
    edits: [
      {
        file: "packages/core/replica/src/shipping/source-follower.ts",
        find: "mayUseLeader && it === leader",
        replace: "false",
      },
    ],
    killedBy: { test: "packages/core/replica/src/shipping/source-follower.test.ts" },
  },
  {
    name: "silent-voter-promoted",
    pitfall: "a learner that does not take part becomes a voter",
    edits: [
      {
        file: "packages/core/replica/src/operator/member-check.ts",
        find: "added.length + promoted.length > 0",
        replace: "added.length > 0",
      },
    ],
    killedBy: { test: "packages/core/replica/src/operator/member-check.test.ts" },
  },
  {
    name: "recovering-voter-counts",
    pitfall: "a voter that is recovering its disk counts towards a majority",
    edits: [
      {
        file: "packages/core/replica/src/operator/member-check.ts",
        find: "role.status.progress.get(member)?.matchIndex !== 0",
        replace: "true",
      },
    ],
    killedBy: { test: "packages/core/replica/src/operator/member-check.test.ts" },
  },
  {
    name: "fork-within-a-term",
    pitfall: "another entry with the same index and term is taken for the same",
    edits: [
      {
        file: "packages/core/replica/src/history/peer-reports.ts",
        find: "own.checksum !== theirs.checksum",
        replace: "false",
      },
    ],
    killedBy: { test: "packages/core/replica/src/history/peer-reports.test.ts" },
  },
  {
    name: "wrong-address-confirms",
    pitfall: "an answer from another member's address counts for the peer",
    edits: [
      {
        file: "packages/core/replica/src/history/peer-reports.ts",
        find: "report.datacenter !== from",
        replace: "false",
      },
    ],
    killedBy: { test: "packages/core/replica/src/history/peer-reports.test.ts" },
  },
  {
    name: "half-refilled-state-served",
    pitfall: "a wiped learner forgets in a restart that it has not caught up",
    edits: [
      {
        file: "packages/core/replica/src/roles/learner-role.ts",
        find: "Math.min(readFloor.index, this.#commitIndex)",
        replace: "0",
      },
    ],
    killedBy: { test: "test/replication/replica/recovery.heavy.test.ts" },
  },
];

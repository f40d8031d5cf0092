// Bugs that the simulator found in kvorum. Each mutant reverts a fix, which shows that its scripted test still reaches the bug.
import type { Mutant } from "./mutant.ts";

export const REGRESSION_MUTANTS: readonly Mutant[] = [
  {
    name: "readded-voter-acknowledges",
    pitfall: "acknowledgements from before its removal count for a voter that was added again",
    edits: [{ file: "packages/core/raft/src/reconfiguration.ts", find: "role.removed.add(follower);", replace: "" }],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "chunk-request-spins",
    pitfall: "a replica that shuts down queues requests for snapshot chunks and iterates without serving them",
    edits: [
      {
        file: "packages/core/replica/src/loop/ship-step.ts",
        find: "this.#sendChunks();",
        replace: "if (!ending.isEnding) this.#sendChunks();",
      },
      {
        file: "packages/core/replica/src/replica-loop.ts",
        find: "gracefulShutdown.endIfDrained();",
        replace: "gracefulShutdown.endIfDrained(); if (this.parts.shipping.wakeAtMs <= now) this.requestIteration();",
      },
    ],
    killedBy: { test: "test/replication/faults/snapshot-source-stops.heavy.test.ts" },
  },
  {
    name: "remote-voter-never-promises",
    pitfall: "a claimant stays frozen while a majority of regions has voters",
    edits: [
      { file: "packages/core/replica/src/failover/epoch-coordinator.ts", find: "|| isLeaderRemote ", replace: "" },
    ],
    killedBy: { test: "test/replication/faults/claim-during-planned-failover.test.ts" },
  },
  {
    name: "live-primary-ignored",
    pitfall: "a claimant skips the lease of a primary that it can hear",
    edits: [
      {
        file: "packages/core/replica/src/failover/epoch-coordinator.ts",
        find: "this.#claim?.claim.leaderHeard();",
        replace: "",
      },
    ],
    killedBy: { test: "test/replication/faults/primary-declared-down-returns.heavy.test.ts" },
  },
  {
    name: "wiped-disk-certifies",
    pitfall: "a wiped disk proves that no write was lost",
    edits: [{ file: "packages/core/replica/src/operator/lost-writes.ts", find: "log.lastIndex > 0", replace: "true" }],
    killedBy: { test: "packages/core/replica/src/operator/lost-writes.test.ts" },
  },
  {
    name: "empty-state-served",
    pitfall: "a wiped replica serves reads before it has caught up",
    edits: [
      {
        file: "packages/core/replica/src/log/read-floor.ts",
        find: "return this.#index === NONE;",
        replace: "return true;",
      },
    ],
    killedBy: { test: "test/replication/faults/stale-membership.heavy.test.ts" },
  },
  {
    name: "wiped-region-bootstraps",
    pitfall: "the wiped voters of a former primary region start a new cluster",
    edits: [
      {
        file: "packages/core/replica/src/failover/epoch-coordinator.ts",
        find: 'kind === "existing" && !isLearner',
        replace: "false",
      },
    ],
    killedBy: { test: "test/replication/faults/stale-membership.heavy.test.ts" },
  },
  {
    name: "removal-compacted-away",
    pitfall: "a voter that missed its removal refuses the snapshot that contains it",
    edits: [
      {
        file: "packages/core/replica/src/loop/role-messages.ts",
        find: 'purpose !== "announcement" || this.#options.roles.role.leader === null',
        replace: 'purpose !== "announcement"',
      },
    ],
    killedBy: { test: "test/replication/faults/stale-membership.heavy.test.ts" },
  },
  {
    name: "compacted-branch-fails",
    pitfall: "a log that was compacted past the fork cannot be quarantined",
    edits: [
      {
        file: "packages/core/replica/src/roles/role-change.ts",
        find: "firstIndex: createLogIndex(afterIndex + 1),",
        replace: "firstIndex: createLogIndex(forkIndex + 1),",
      },
    ],
    killedBy: { test: "test/replication/faults/stale-membership.heavy.test.ts" },
  },
  {
    name: "claim-ends-later-epoch",
    pitfall: "a claim ends an epoch that began after the operator asked",
    edits: [
      {
        file: "packages/core/replica/src/failover/epoch-claim.ts",
        find: "this.#refuseIfEnded(state.record.epoch);",
        replace: "",
      },
    ],
    killedBy: { test: "packages/core/replica/src/failover/epoch-claim.test.ts" },
  },
  {
    name: "request-ids-reused",
    pitfall: "a restarted replica takes the response to its predecessor's request for its own",
    edits: [
      {
        file: "packages/core/replica/src/requests/forwarder.ts",
        find: "Math.floor(now * 1000) % 2 ** 31",
        replace: "0",
      },
    ],
    killedBy: { test: "packages/core/replica/src/requests/forwarder.test.ts" },
  },
  {
    name: "refused-commit-proposed",
    pitfall: "a commit that timed out during a leadership transfer is proposed afterwards",
    edits: [
      {
        file: "packages/core/replica/src/requests/command-queue.ts",
        find: "this.#dropAnswered();\n    while",
        replace: "while",
      },
    ],
    killedBy: { test: "packages/core/replica/src/requests/command-queue.test.ts" },
  },
  {
    name: "resent-commit-refused",
    pitfall: "a second leader's refusal is reported as certain, though the first may have committed",
    edits: [
      {
        file: "packages/core/replica/src/requests/request.ts",
        find: "this.mayHaveApplied && outcome",
        replace: "false && outcome",
      },
    ],
    killedBy: { test: "packages/core/replica/src/requests/forwarder.test.ts" },
  },
];

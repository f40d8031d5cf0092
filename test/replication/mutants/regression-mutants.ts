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
  {
    name: "leader-must-be-ahead",
    pitfall: "a learner stays with a follower, since the leader that once failed is never ahead of it",
    edits: [
      {
        file: "packages/core/replica/src/shipping/source-follower.ts",
        find: "isEarly && subscription.source !== this.#leader",
        replace: "isEarly",
      },
    ],
    killedBy: { test: "packages/core/replica/src/shipping/source-follower.test.ts" },
  },
  {
    name: "status-needs-the-log",
    pitfall: "a replica has no status while an entry of an unapplied epoch is corrupt",
    edits: [
      {
        file: "packages/core/replica/src/cluster/membership.ts",
        find: '["data_corrupt", "disk_full",',
        replace: '["disk_full",',
      },
    ],
    killedBy: { test: "packages/core/replica/src/cluster/membership.test.ts" },
  },
  {
    name: "empty-epoch-is-no-source",
    pitfall: "a replica whose epoch has no entry refuses the claimant that needs its log",
    edits: [
      {
        file: "packages/core/replica/src/loop/ship-step.ts",
        find: "if (!isOfUse ||",
        replace: "if (!isOfUse || !membership.knowsItsEpoch ||",
      },
    ],
    killedBy: { test: "test/replication/faults/claim-after-an-empty-epoch.test.ts" },
  },
  {
    name: "probe-stays-subscribed",
    pitfall: "a voter's probe still receives entries when it has a leader again",
    edits: [
      {
        file: "packages/core/replica/src/failover/leaderless-probe.ts",
        find: "this.#options.pendingRequests.close(message.subscription);",
        replace: "",
      },
    ],
    killedBy: { test: "test/replication/faults/probe-stays-subscribed.test.ts" },
  },
  {
    name: "recovering-voter-never-campaigns",
    pitfall: "recovering voters with the longest log refuse every candidate, and do not campaign",
    edits: [
      {
        file: "packages/core/raft/src/candidate.ts",
        find: "mayVoteWhileRecovering(recovery, candidacy)",
        replace: "false",
      },
    ],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "checker-ignores-fenced-branch",
    pitfall: "the checker misses the entries that a fenced voter has quarantined",
    edits: [
      { file: "packages/tools/fault-search/src/checkers/lost-branches.ts", find: " && !isContinued", replace: "" },
    ],
    killedBy: { test: "packages/tools/fault-search/src/checkers/lost-branches.test.ts" },
  },
  {
    name: "checker-trusts-wiped-disk",
    pitfall: "the checker takes a wiped disk as proof that a write had no majority",
    edits: [
      {
        file: "packages/tools/fault-search/src/checkers/lost-branches.ts",
        find: "stores?.wasWiped ?",
        replace: "false ?",
      },
    ],
    killedBy: { test: "packages/tools/fault-search/src/checkers/lost-branches.test.ts" },
  },
  {
    name: "checker-ignores-later-branch",
    pitfall: "the checker misses lost writes in the branch of a discarded epoch",
    edits: [
      {
        file: "packages/tools/fault-search/src/checkers/lost-branches.ts",
        find: "if (branch.epoch <= epoch) {",
        replace: "if (true) {",
      },
    ],
    killedBy: { test: "packages/tools/fault-search/src/checkers/lost-branches.test.ts" },
  },
  {
    name: "checker-certifies-retry",
    pitfall: "the checker takes the retry of a surviving commit for a lost write",
    edits: [
      {
        file: "packages/tools/fault-search/src/checkers/lost-branches.ts",
        find: "prefix.flatMap(commitRecordsOf)",
        replace: "[]",
      },
    ],
    killedBy: { test: "packages/tools/fault-search/src/checkers/lost-branches.test.ts" },
  },
  {
    name: "checker-takes-refused-claim",
    pitfall: "a refused request hides the false --primary-down of the claim in flight",
    edits: [
      {
        file: "packages/tools/fault-search/src/checkers/rival-epochs.ts",
        find: "this.#cluster().datacenter(claimant).replica?.hasOperatorRequests === false",
        replace: "true",
      },
    ],
    killedBy: { test: "packages/tools/fault-search/src/checkers/rival-epochs.test.ts" },
  },
  {
    name: "client-keeps-stuck-connection",
    pitfall: "a simulated client keeps a connection on which a call has timed out",
    edits: [
      {
        file: "packages/simulation/cluster/src/simulated/sim-connection.ts",
        find: "this.#socket === socket ?",
        replace: "false ?",
      },
    ],
    killedBy: { test: "packages/simulation/cluster/src/simulated/sim-connection.heavy.test.ts" },
  },
  {
    name: "killed-start-fails",
    pitfall: "the late error of a killed start counts as a crash on the disk that replaced its own",
    edits: [
      {
        file: "packages/simulation/cluster/src/simulated/sim-datacenter.ts",
        find: "start > this.#abortedStart",
        replace: "true",
      },
    ],
    killedBy: { test: "packages/tools/fault-search/src/run/found-seeds.heavy.test.ts" },
  },
  {
    name: "operator-misses-voterless-epoch",
    pitfall: "the simulated operator ignores an epoch whose only voter has lost its disk",
    edits: [
      { file: "packages/operations/cluster/src/faults/outage.ts", find: "return haveAllLeft ||", replace: "return" },
    ],
    killedBy: { test: "packages/operations/cluster/src/faults/outage.test.ts" },
  },
];

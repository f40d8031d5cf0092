// Known failover bugs: a replica follows a dead source, keeps a branch, or accepts a message meant for another.
import type { Mutant } from "./mutant.ts";

export const FAILOVER_MUTANTS: readonly Mutant[] = [
  {
    name: "failed-source-first",
    pitfall: "a learner retries its preferred source although it is down, and never tries the others",
    edits: [
      {
        file: "packages/core/replica/src/shipping/source-ranking.ts",
        find: "byPreference.find((source) => !this.#failedAtMs.has(source)) ??",
        replace: "byPreference[0] ??",
      },
    ],
    killedBy: { test: "packages/core/replica/src/shipping/source-ranking.test.ts" },
  },
  {
    name: "voter-never-claims",
    pitfall:
      "a region that votes already, in the middle of a planned failover, cannot take over when the other is lost",
    edits: [
      {
        file: "packages/core/replica/src/operator/control-handler.ts",
        find: 'if (role.kind === "voter" && !isLeaderless) {',
        replace: 'if (role.kind === "voter") {',
      },
    ],
    killedBy: { test: "test/replication/faults/region-lost-while-moving.heavy.test.ts" },
  },
  {
    name: "late-answer-obeyed",
    pitfall: "a voter discards its log for a response to a request that it made in another role",
    edits: [
      {
        file: "packages/core/replica/src/peers/pending-requests.ts",
        find: "return request?.to === from ? request.purpose : null;",
        replace: 'return request?.purpose ?? (from.length > 0 ? "entries" : null);',
      },
      {
        file: "packages/core/replica/src/loop/role-messages.ts",
        find: 'if (role.kind === "learner" && currentEpoch(message.lineage) === role.epoch) {',
        replace: "if (currentEpoch(message.lineage) === role.epoch) {",
      },
      {
        file: "packages/core/replica/src/roles/role-change.ts",
        find: "if (epoch === lineage.epoch) {",
        replace: "if (hardState.term === 0) {",
      },
    ],
    killedBy: { test: "test/replication/faults/late-rejoin-loses-a-write.heavy.test.ts" },
  },
  {
    name: "former-life-acknowledges",
    pitfall: "what a voter acknowledged before it lost its disk counts when it arrives after that",
    edits: [
      {
        file: "packages/core/raft/src/leader.ts",
        find: "const countsFromRound = state.rounds.round + 1;",
        replace: "const countsFromRound = 0;",
      },
    ],
    killedBy: { test: "packages/core/raft/src/raft.test.ts" },
  },
  {
    name: "answered-with-anothers-commit",
    pitfall:
      "a proposal is remembered by its index alone, and answered with whatever is committed there, in whatever epoch",
    edits: [
      {
        file: "packages/core/replica/src/requests/command-queue.ts",
        find: "this.#forgetUpTo(Number.POSITIVE_INFINITY, why)",
        replace: "this.#forgetUpTo(Number.NEGATIVE_INFINITY, why)",
      },
      {
        file: "packages/core/replica/src/requests/command-queue.ts",
        find: "if (proposed === undefined || proposed.term !== applied.term) {\n      return { acknowledged: 0",
        replace: "if (proposed === undefined) {\n      return { acknowledged: 0",
      },
    ],
    killedBy: { test: "test/replication/faults/response-for-another-commit.heavy.test.ts" },
  },
  {
    name: "digests-across-epochs",
    pitfall: "a digest that was heard in one epoch is compared with the state of another",
    edits: [
      {
        file: "packages/core/replica/src/replica-parts.ts",
        find: "ages.reset();\n      alarm.reset(applier.digest);",
        replace: "ages.reset();",
      },
    ],
    killedBy: { test: "test/replication/faults/false-divergence-alarm.heavy.test.ts" },
  },
  {
    name: "branch-under-new-epoch",
    pitfall: "a replica joins the new epoch with what it had of the branch that was left behind",
    edits: [
      {
        file: "packages/core/replica/src/roles/role-change.ts",
        find: "const forkIndex = forkIndexOf(lineage, { lineage: former.lineage, lastIndex: log.lastIndex });",
        replace: "const forkIndex = forkIndexOf(lineage, { lineage: former.lineage, lastIndex: createLogIndex(0) });",
      },
    ],
    killedBy: { test: "test/replication/faults/new-epoch-on-abandoned-history.heavy.test.ts" },
  },
  {
    name: "branch-written-over",
    pitfall: "a quarantined branch is overwritten by an empty one",
    edits: [
      {
        file: "packages/core/replica/src/roles/role-change.ts",
        find: "await branches.save(branch, entries);",
        replace:
          "await branches.save(branch, entries);\n  await branches.save({ ...branch, lastIndex: afterIndex }, []);",
      },
    ],
    killedBy: { test: "test/replication/replica/failover.heavy.test.ts" },
  },
  {
    name: "fenced-leader-stays",
    pitfall: "a leader whose region has lost its lease keeps another region from taking over",
    edits: [
      {
        file: "packages/core/replica/src/failover/epoch-coordinator.ts",
        find: "return this.#lease !== null && this.isLeaseNeeded && now >=",
        replace: "return this.#lease !== null && this.isLeaseNeeded && -now >=",
      },
    ],
    killedBy: { test: "test/replication/faults/fenced-leader-yields.heavy.test.ts" },
  },
  {
    name: "rejoin-crashes-on-full-disk",
    pitfall: "a replica that must empty its state to rejoin crashes when its disk is full",
    edits: [
      {
        file: "packages/core/replica/src/roles/clear-stores.ts",
        find: "await state.capacity.untilDemandFits();",
        replace: "throw error;",
      },
    ],
    killedBy: { test: "test/replication/faults/rejoin-on-a-full-disk.heavy.test.ts" },
  },
  {
    name: "start-crashes-on-full-disk",
    pitfall: "crash recovery writes to the log without waiting for space",
    edits: [
      {
        file: "packages/core/replica/src/roles/prepare-stores.ts",
        find: "state.capacity?.attend(() => undefined);",
        replace: "undefined;",
      },
    ],
    killedBy: { test: "test/replication/faults/start-on-a-full-disk.test.ts" },
  },
  {
    name: "new-voter-drops-held-entries",
    pitfall:
      "a delayed learner becomes a voter before it has applied its log, and a forced failover then truncates that log",
    edits: [
      {
        file: "packages/core/replica/src/roles/roles.ts",
        find: "        this.#role.held.releaseAll();\n",
        replace: "",
      },
      { file: "packages/core/replica/src/roles/roles.ts", find: " || this.#mustApplyBefore(change)", replace: "" },
    ],
    killedBy: { test: "test/replication/replica/delayed-region.heavy.test.ts" },
  },
];

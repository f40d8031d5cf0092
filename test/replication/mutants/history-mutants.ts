// Faults that left two leaders, or mixed two histories.
import type { Mutant } from "./mutant.ts";

const OPERATOR_IS_WRONG = { test: "test/replication/faults/operator-is-wrong.heavy.test.ts" };

export const HISTORY_MUTANTS: readonly Mutant[] = [
  {
    name: "epoch-without-its-region",
    pitfall: "two claimants that cannot reach each other choose the same epoch",
    edits: [
      {
        file: "packages/core/replica/src/failover/epoch-claim.ts",
        find: 'return mustExist(regions[(epoch - 1) % regions.length], "a region");',
        replace: "return this.#options.self.region;",
      },
    ],
    killedBy: OPERATOR_IS_WRONG,
  },
  {
    name: "primary-down-without-fence",
    pitfall: "--primary-down leaves a leader serving that the command can reach",
    edits: [
      {
        file: "packages/operations/cluster/src/operator/forced-failover.ts",
        find: "await fenceVoters(operator, { claimant, statuses }, run);",
        replace: "",
      },
    ],
    killedBy: OPERATOR_IS_WRONG,
  },
  {
    name: "histories-mix",
    pitfall: "a host with old data exchanges messages with a restored cluster",
    edits: [
      {
        file: "packages/core/kv/src/state/same-history.ts",
        find: "if (one === other) {",
        replace: "if (one && other) {",
      },
    ],
    killedBy: { checker: "one-history" },
  },
  {
    name: "other-history-stops-cluster",
    pitfall: "a restore drill or an empty region stops the cluster that has the data",
    edits: [
      {
        file: "packages/core/replica/src/history/history-gate.ts",
        find: "this.#others.set(from, { history: theirs, heardAtMs: clock.now() });",
        replace: "this.#history &&= { ...this.#history, stoppedBy: { datacenter: from, ...theirs } };",
      },
    ],
    killedBy: { checker: "one-history" },
  },
  {
    name: "provisional-writes-discarded",
    pitfall: "a cluster that was bootstrapped by mistake joins the existing one, and discards its writes",
    edits: [
      {
        file: "packages/core/replica/src/divergence/history-conflict.ts",
        find: "if (!this.#hasData()) {",
        replace: "if (existing) {",
      },
    ],
    killedBy: { checker: "data-kept" },
  },
  {
    name: "client-changes-history",
    pitfall: "a client moves silently to a restored cluster at the same addresses",
    edits: [
      {
        file: "packages/client/sdk/src/remote/history-pin.ts",
        find: "if (this.#isFinal || !history) {",
        replace: 'if (history !== "none") {',
      },
    ],
    killedBy: { checker: "one-history" },
  },
  {
    name: "lost-majority-ignores-learners",
    pitfall: "two empty voters elect the third, although a learner has committed more",
    edits: [
      {
        file: "packages/core/replica/src/failover/leadership-guard.ts",
        find: ".every(isResolved)",
        replace: ".every(() => true)",
      },
    ],
    killedBy: { test: "test/replication/faults/two-voters-lose-their-disks.heavy.test.ts" },
  },
  {
    name: "removed-member-counts",
    pitfall: "a forced failover waits for the promise of a removed datacenter",
    edits: [
      {
        file: "packages/core/replica/src/cluster/membership.ts",
        find: "const members = this.#configuration.members ?? this.#membersBySettings();",
        replace: "const members = this.#peers;",
      },
    ],
    killedBy: { test: "test/replication/faults/log-decides-members.heavy.test.ts" },
  },
];

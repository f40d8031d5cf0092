// Faults that left two leaders, or mixed two histories.
import type { Mutant } from "./mutant.ts";

const OPERATOR_IS_WRONG = { test: "test/faults/operator-is-wrong.test.ts" };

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
        file: "packages/simulation/cluster/src/operator/forced-failover.ts",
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
        file: "packages/core/replica/src/cluster/history-gate.ts",
        find: "const order = laterByMs || theirs.id - own.id;",
        replace: "const order = 0;",
      },
    ],
    killedBy: { checker: "one-history" },
  },
];

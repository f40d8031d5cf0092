// Faults that need an operator's mistake, and that the operator sequences must find.
import type { Mutant } from "./mutant.ts";

export const OPERATOR_MUTANTS: readonly Mutant[] = [
  {
    name: "change-without-member-check",
    pitfall: "a live voter is removed while another is down",
    edits: [
      {
        file: "packages/core/replica/src/operator/control-handler.ts",
        find: "if (objection !== null) {",
        replace: 'if (objection === "") {',
      },
    ],
    killedBy: { checker: "command-keeps-service", isSequence: true },
  },
  {
    name: "change-replaces-whole-list",
    pitfall: "parallel changes of members undo each other",
    edits: [
      {
        file: "packages/core/replica/src/operator/control-handler.ts",
        find: "from && !hasSameRoles(latest, from)",
        replace: "false",
      },
    ],
    killedBy: { checker: "membership", isSequence: true },
  },
  {
    name: "leader-trusts-its-disk",
    pitfall: "a voter whose disk was rolled back issues versionstamps again",
    edits: [
      {
        file: "packages/core/replica/src/failover/leadership-guard.ts",
        find: ".every(isResolved)",
        replace: '.every(({ kind }) => kind !== "duplicate")',
      },
    ],
    killedBy: { checker: "unique-versionstamps", isSequence: true },
  },
  {
    name: "lease-from-own-setting",
    pitfall: "each node takes the region lease from its own setting",
    edits: [
      {
        file: "packages/core/replica/src/cluster/membership.ts",
        find: "this.#configuration.regionLeaseMs ?? this.#leaseSettingMs",
        replace: "this.#leaseSettingMs",
      },
    ],
    killedBy: { checker: "data-kept", isSequence: true },
  },
];

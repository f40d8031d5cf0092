// The order of a replica's positions in the log. ARCHITECTURE.md defines them, under "Log positions".
import { broken, type LogIndex } from "@kvorum/base";
import type { CommittedLog } from "./committed-log.ts";

export interface RolePositions
  extends Pick<CommittedLog, "dueIndex" | "applicableIndex" | "lastIndex" | "commitIndex"> {
  readonly kind: "voter" | "learner";
  readonly durableIndex: LogIndex;
}

/**
 * Precondition: no role change is running, since it replaces the log, the state and the role one after another.
 * @throws KvorumError invariant_broken — always a bug
 */
export function assertLogPositions(
  { kind, dueIndex, applicableIndex, durableIndex, lastIndex, commitIndex }: RolePositions,
  { baseIndex, appliedIndex }: { readonly baseIndex: LogIndex; readonly appliedIndex: LogIndex },
): void {
  const isOrdered =
    baseIndex <= appliedIndex &&
    appliedIndex <= dueIndex &&
    dueIndex <= applicableIndex &&
    applicableIndex <= durableIndex &&
    durableIndex <= lastIndex &&
    // A voter has entries before they commit, and a learner only afterwards.
    (kind === "voter" ? applicableIndex <= commitIndex && commitIndex <= lastIndex : lastIndex <= commitIndex);
  if (!isOrdered) {
    broken(
      `the log positions of a ${kind} are in order, found base ${baseIndex}, applied ${appliedIndex}, due ${dueIndex}, ` +
        `applicable ${applicableIndex}, durable ${durableIndex}, last ${lastIndex}, commit ${commitIndex}`,
    );
  }
}

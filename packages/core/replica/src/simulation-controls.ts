// What a simulator may do to a replica to save time. Production uses none of it.
import type { ApplyEntries } from "./apply/applier.ts";
import type { Clock } from "./ports/clock.ts";
import type { ReplicaLoop } from "./replica-loop.ts";

export interface SimulationControls {
  /** The simulator applies the entries, until a snapshot replaces the state. The adversary's entries are not delegated. */
  delegateApply(apply: ApplyEntries): void;
  /** The simulator has moved every wall clock, and no monotonic one. A message between voters takes at most `transitMs`. */
  wallClocksJumped(lengthMs: number, transitMs: number): void;
}

export function createSimulationControls(loop: ReplicaLoop, clock: Clock): SimulationControls {
  const { applier, quorumClock, roles } = loop.parts;
  return {
    delegateApply: (apply) => applier.delegateTo(apply),
    wallClocksJumped: (lengthMs, transitMs) => {
      quorumClock.jumped(lengthMs, transitMs, clock.now());
      if (roles.role.kind === "learner") {
        roles.role.held.ageBy(lengthMs);
      }
      loop.requestTick();
    },
  };
}

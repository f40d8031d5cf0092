// When a replica's loop must run again, even if no input arrives.
import { addMs, type InstantMs } from "@kvorum/base";
import { SHIP_HEARTBEAT_INTERVAL_MS } from "./limits.ts";
import type { ReplicaParts } from "./replica-parts.ts";

const NEVER = Number.POSITIVE_INFINITY;

/** The earliest timeout of any component but the role. */
export function nextDeadlineMs(parts: ReplicaParts, now: InstantMs): number {
  const { roles, router, epochs, gracefulShutdown, catchUp, adversary, shipping, work, controls } = parts;
  // A role change that holds the state schedules an iteration when it ends; an earlier wake-up would busy-loop.
  const isStateAvailable = !roles.isChangeRunning;
  // A learner has no leader work, even if some was pending when it was the leader.
  const mayPropose = roles.role.kind === "voter" && !roles.isChangeRequested;
  const needsPolling = controls.isBusy || roles.isChangeRequested;
  return Math.min(
    router.wakeAtMs(isStateAvailable) ?? NEVER,
    epochs.wakeAtMs,
    gracefulShutdown.wakeAtMs,
    catchUp.wakeAtMs,
    isStateAvailable ? Math.min(adversary.wakeAtMs, shipping.wakeAtMs, parts.guard.wakeAtMs) : NEVER,
    mayPropose ? work.wakeAtMs(now) : NEVER,
    needsPolling ? addMs(now, SHIP_HEARTBEAT_INTERVAL_MS) : NEVER,
  );
}

// Crash recovery for an interrupted lineage change or snapshot install, run before a replica starts. Log and state are
// separate files, and each is atomic only on its own.
import { createEpoch, createLogIndex, createTerm, createWallMs } from "@kvorum/base";
import { createStateMachine } from "@kvorum/kv";
import type { LogBase } from "@kvorum/raft";
import { hardStateAt } from "../log/hard-state.ts";
import { isOutOfSpace } from "../ports/disk-capacity.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { StateStore } from "../ports/state-store.ts";
import { repairState, type StateRepairOptions } from "../pulling/state-repair.ts";

/** Before the first entry. */
export const LOG_BEGINNING: LogBase = {
  index: createLogIndex(0),
  term: createTerm(0),
  epoch: createEpoch(0),
  leaderTimeMs: createWallMs(0),
};

/**
 * Makes log and state consistent.
 * @throws KvorumError data_corrupt — the state is behind the log's first entry, and no peer provides a later one
 */
export async function prepareStores(options: StateRepairOptions): Promise<void> {
  const { log, state } = options;
  if (log.lineage.resetting) {
    const stopAttending = state.capacity?.attend(() => undefined);
    await giveUp({ log, state }).finally(stopAttending);
  }
  if (baseOf(state).index < log.base.index) {
    await repairState(options);
  }
  const base = baseOf(state);
  if (log.termAt(base.index) !== base.term) {
    // A snapshot was installed, but the log was not yet reset to its base.
    await log.reset(base, { hardState: hardStateAt(log.hardState, base.index) });
  }
}

/** Clears state and log, which are not part of the new lineage. The branch is already saved. */
export async function giveUp({ log, state }: { readonly log: LogStore; readonly state: StateStore }): Promise<void> {
  await emptyState(state);
  const { epoch, promised } = log.lineage;
  const hardState = hardStateAt(log.hardState, LOG_BEGINNING.index);
  await log.reset(LOG_BEGINNING, { hardState, lineage: { epoch, promised, resetting: false } });
}

/** Waits on a full disk: the reset is recorded already, so the replica cannot continue with the old state. */
async function emptyState(state: StateStore): Promise<void> {
  for (;;) {
    try {
      const empty = await state.beginInstall();
      return await empty.finish();
    } catch (error) {
      if (!isOutOfSpace(error) || state.capacity === undefined) {
        throw error;
      }
      await state.capacity.untilDemandFits();
    }
  }
}

/** A state's last applied entry, as a log base. */
export function baseOf(state: StateStore): LogBase {
  const machine = state.read(createStateMachine);
  const { term, leaderTimeMs } = machine.lastEntry;
  return { ...machine.applied, term, leaderTimeMs };
}

// Empties the stores of a replica whose entries a forced failover has discarded, or that leaves a provisional cluster.
import { createEpoch, createLogIndex, createTerm, createWallMs } from "@kvorum/base";
import type { LogBase } from "@kvorum/raft";
import { hardStateAt } from "../log/hard-state.ts";
import { isOutOfSpace } from "../ports/disk-capacity.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { StateStore } from "../ports/state-store.ts";

/** Before the first entry. */
const LOG_BEGINNING: LogBase = {
  index: createLogIndex(0),
  term: createTerm(0),
  epoch: createEpoch(0),
  leaderTimeMs: createWallMs(0),
};

/** Clears state and log, which are not part of the new lineage. The branch is already saved. */
export async function clearStores({
  log,
  state,
}: {
  readonly log: LogStore;
  readonly state: StateStore;
}): Promise<void> {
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

/** Makes the disk of a cluster without writes a new one. After a crash between the two steps, the log rebuilds the state. */
export async function eraseStores({ log, state }: Parameters<typeof clearStores>[0]): Promise<void> {
  await emptyState(state);
  await log.reset(LOG_BEGINNING, {
    hardState: { term: LOG_BEGINNING.term, vote: null, commitIndex: LOG_BEGINNING.index },
    leavesHistory: true,
  });
}

// Crash recovery for an interrupted lineage change or snapshot install, run before a replica starts. Log and state are
// separate files, and each is atomic only on its own.
import { createLogIndex } from "@kvorum/base";
import { createStateMachine } from "@kvorum/kv";
import type { LogBase } from "@kvorum/raft";
import { Membership } from "../cluster/membership.ts";
import { hardStateAt, isMarkedLost } from "../log/hard-state.ts";
import type { StateStore } from "../ports/state-store.ts";
import type { ReplicaOptions } from "../replica-options.ts";
import { repairState, type StateRepairOptions } from "../snapshots/state-repair.ts";
import { clearStores } from "./clear-stores.ts";
import { startsAsVoter } from "./roles.ts";

/**
 * Makes log and state consistent. On a full disk its writes wait for space, as those of a running replica do.
 * @returns the membership that they record
 * @throws KvorumError data_corrupt — the state is behind the log's first entry, and no peer provides a later one
 */
export async function prepareStores(
  { placement, settings }: Pick<ReplicaOptions, "placement" | "settings">,
  options: Omit<StateRepairOptions, "peers">,
): Promise<Membership> {
  const { log, state } = options;
  const { datacenter: self, region, members } = placement;
  const peers = members
    .toSorted((a, b) => Number(b.region === region) - Number(a.region === region))
    .flatMap(({ datacenter }) => (datacenter === self ? [] : [datacenter]));
  const stopAttending = state.capacity?.attend(() => undefined);
  try {
    await alignLogWithState({ ...options, peers });
    const membership = new Membership(placement, state.read(createStateMachine).cluster, log, settings.regionLeaseMs);
    const appliedIndex = baseOf(state).index;
    const isMarked = isMarkedLost(log.hardState);
    const committedIndex = isMarked ? appliedIndex : Math.max(appliedIndex, log.hardState.commitIndex);
    // A replica without a term has only ever been a learner. Its whole log is committed, and may be the last copy of those entries.
    const mayHaveUncommitted = log.hardState.term > 0 && committedIndex < log.lastIndex;
    if (mayHaveUncommitted && !startsAsVoter({ self, membership, log, appliedIndex: () => appliedIndex })) {
      // The replica was about to become a voter: its entries past the commit index may never be committed.
      await log.append({ hardState: undefined, entries: [], truncateAfter: createLogIndex(committedIndex) });
    }
    return membership;
  } finally {
    stopAttending?.();
  }
}

async function alignLogWithState(options: StateRepairOptions): Promise<void> {
  const { log, state } = options;
  if (log.lineage.resetting) {
    await clearStores({ log, state });
  }
  if (baseOf(state).index < log.base.index) {
    await repairState(options);
  }
  const base = baseOf(state);
  if (base.epoch > log.lineage.epoch && options.peers.length === 0) {
    // An import began an epoch in the state (restoreInPlace). Without a checkpoint, a power failure after the reset would lose the state.
    await state.checkpoint();
    const lineage = { epoch: base.epoch, promised: null, resetting: false };
    await log.reset(base, { hardState: hardStateAt(log.hardState, base.index), lineage });
  } else if (log.termAt(base.index) !== base.term) {
    // A snapshot was installed, but the log was not yet reset to its base.
    await log.reset(base, { hardState: hardStateAt(log.hardState, base.index) });
  }
}

/** A state's last applied entry, as a log base. */
function baseOf(state: StateStore): LogBase {
  const machine = state.read(createStateMachine);
  const { term, leaderTimeMs } = machine.lastEntry;
  return { ...machine.applied, term, leaderTimeMs };
}

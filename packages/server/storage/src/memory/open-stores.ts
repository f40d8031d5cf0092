// Opens the stores that a memory disk holds, and closes them together. Mirrors ../open-stores.ts.
import { addMs } from "@kvorum/base";
import type { Clock, LogStore } from "@kvorum/replica";
import { DirectoryCapacity } from "../disk/directory-capacity.ts";
import type { Stores } from "../stores.ts";
import { MemoryBranchStore } from "./branch-store.ts";
import type { DiskSession, MemoryDisk } from "./disk.ts";
import { MemoryLogStore } from "./log-store.ts";
import { MemoryStateStore } from "./state-store.ts";

/**
 * Opens the stores on `disk`, as a new process. After a crash, the state is that of the last checkpoint.
 * @param clock polls the free space. Without one the disk's capacity is ignored.
 * @throws KvorumError invariant_broken — stores are already open on it
 */
export function openMemoryStores(disk: MemoryDisk, clock?: Clock): Stores {
  const session = disk.beginSession();
  const capacity = clock && capacityOf(disk, clock);
  return joinMemoryStores(disk, { session, capacity, log: new MemoryLogStore(disk.log, session, capacity) });
}

export function capacityOf({ volume }: MemoryDisk, clock: Clock): DirectoryCapacity {
  return new DirectoryCapacity(volume, (delayMs, poll) => clock.callAt(addMs(clock.now(), delayMs), poll));
}

interface OpenLog {
  readonly session: DiskSession;
  readonly capacity: DirectoryCapacity | undefined;
  readonly log: LogStore;
}

/** Opens the other stores beside an open log. */
export function joinMemoryStores(disk: MemoryDisk, { session, capacity, log }: OpenLog): Stores {
  const state = new MemoryStateStore(disk.state, session, capacity);
  const branches = new MemoryBranchStore(disk.branches, session);
  const history = {
    saved: disk.history,
    save: async (record: Uint8Array): Promise<void> => {
      session.assertAlive();
      disk.history = record;
    },
  };
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= Promise.all([log.close(), state.close(), branches.close()]).then(session.end);
    return closing;
  };
  return { log, state, branches, history, close, [Symbol.asyncDispose]: close };
}

// Opens the stores that a memory disk holds, and closes them together. Mirrors ../open-stores.ts.
import { addMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import { DirectoryCapacity } from "../disk/directory-capacity.ts";
import type { Stores } from "../stores.ts";
import { MemoryBranchStore } from "./branch-store.ts";
import type { MemoryDisk } from "./disk.ts";
import { MemoryLogStore } from "./log-store.ts";
import { MemoryStateStore } from "./state-store.ts";

/**
 * Opens the stores on `disk`, as a new process. A write that was in flight at a crash is kept if complete and dropped
 * if torn. After a crash, the state is that of the last checkpoint.
 * @param clock polls the free space. Without one the disk's capacity is ignored.
 * @throws KvorumError invariant_broken — stores are already open on it
 * @throws KvorumError data_corrupt — an entry near the end of the log is corrupt
 */
export function openMemoryStores(disk: MemoryDisk, clock?: Clock): Stores {
  const session = disk.beginSession();
  const capacity =
    clock && new DirectoryCapacity(disk.volume, (delayMs, poll) => clock.callAt(addMs(clock.now(), delayMs), poll));
  const log = new MemoryLogStore(disk.log, session, capacity);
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

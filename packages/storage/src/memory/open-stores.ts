// Opens the stores that a memory disk holds, and closes them together. Mirrors lmdb/open-stores.ts.
import { addMs } from "@kvorum/base";
import type { Clock } from "@kvorum/replica";
import { FolderCapacity } from "../disk/folder-capacity.ts";
import type { Stores } from "../stores.ts";
import { MemoryBranchStore } from "./branch-store.ts";
import type { MemoryDisk } from "./disk.ts";
import { MemoryLogStore } from "./log-store.ts";
import { MemoryStateStore } from "./state-store.ts";

/**
 * Opens the stores on `disk`: a new process on it. What an earlier one left in flight at a crash is taken if it is whole
 * and dropped if it is torn; the state of one that crashed is that of its last checkpoint.
 * @param clock polls the free space. Without one the disk's capacity is ignored.
 * @throws KvorumError invariant_broken — stores are open on it already
 * @throws KvorumError data_corrupt — an entry near the log's end has rotted
 */
export function openMemoryStores(disk: MemoryDisk, clock?: Clock): Stores {
  const session = disk.beginSession();
  const capacity =
    clock && new FolderCapacity(disk.volume, (delayMs, poll) => clock.callAt(addMs(clock.now(), delayMs), poll));
  const log = new MemoryLogStore(disk.log, session, capacity);
  const state = new MemoryStateStore(disk.state, session, capacity);
  const branches = new MemoryBranchStore(disk.branches, session);
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= Promise.all([log.close(), state.close(), branches.close()]).then(session.end);
    return closing;
  };
  return { log, state, branches, close, [Symbol.asyncDispose]: close };
}

// Preconditions on a branch in every branch store, and the listing order.
import { assert } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import type { Branch } from "@kvorum/replica";

/**
 * @throws KvorumError invariant_broken — a duplicate id, or entries that are not contiguous from the first index to the
 * last or that begin before the fork
 */
export function checkBranch(branch: Branch, entries: readonly Entry[], known: readonly Branch[]): void {
  assert(!known.some(({ id }) => id === branch.id), `branch ${branch.id} is kept already, and is not written over`);
  assert(branch.firstIndex > branch.forkIndex, `branch ${branch.id} begins at ${branch.firstIndex}, before its fork`);
  const expected = branch.lastIndex - branch.firstIndex + 1;
  assert(entries.length === expected, `branch ${branch.id} has ${expected} entries, found ${entries.length}`);
  for (const [offset, entry] of entries.entries()) {
    const index = branch.firstIndex + offset;
    assert(entry.index === index, `branch ${branch.id}: entry ${index} was expected, found ${entry.index}`);
  }
}

export function compareBranches(a: Branch, b: Branch): number {
  return a.forkIndex - b.forkIndex || a.epoch - b.epoch;
}

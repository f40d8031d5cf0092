// Reads the commands of a quarantined branch from the node's store.
import { KvorumError } from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import { decodePayload } from "@kvorum/kv";
import type { BranchCommand } from "@kvorum/protocol";
import type { Entry } from "@kvorum/raft";
import { type Branch, type BranchStore, branchEntries } from "@kvorum/replica";

/**
 * Yields commands in log order, one batch per entry that has any.
 * @throws KvorumError invalid_argument — the branch does not exist
 */
export function* readBranchCommands(branches: BranchStore, id: string): Generator<readonly BranchCommand[]> {
  for (const entry of branchEntries(branches, mustFindBranch(branches, id))) {
    if (entry.kind === "commands") {
      yield commandsOf(entry);
    }
  }
}

/** @throws KvorumError invalid_argument — the branch does not exist */
export function mustFindBranch(branches: BranchStore, id: string): Branch {
  const known = branches.list();
  const branch = known.find((candidate) => candidate.id === id);
  if (branch === undefined) {
    const ids = known.length === 0 ? "it has none" : `it keeps ${known.map((other) => other.id).join(", ")}`;
    throw new KvorumError("invalid_argument", `this datacenter has no branch ${JSON.stringify(id)}; ${ids}`);
  }
  return branch;
}

function commandsOf({ epoch, index, leaderTimeMs, payload }: Entry): readonly BranchCommand[] {
  return decodePayload(payload).map((command, position) => ({
    versionstamp: createVersionstamp({ epoch, index, position }),
    command,
    leaderTimeMs,
  }));
}

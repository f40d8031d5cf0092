// Majorities of a configuration's voters. Each voter is its own datacenter, so a majority of voters is a majority of
// datacenters. A joint configuration requires a majority in both halves (Raft §6).
import { assert, type DatacenterId } from "@kvorum/base";
import { type Configuration, halvesOf, isJoint, votersOf } from "./configuration.ts";

export type VoteResult = "won" | "lost" | "pending";

/** The quorum size: the smallest size at which any two sets of voters intersect. */
export function majorityOf(voters: readonly unknown[]): number {
  return Math.floor(voters.length / 2) + 1;
}

/** How many voters, of either half, have reached `value`. */
export function votersAtLeast(
  configuration: Configuration,
  value: number,
  reachedBy: (voter: DatacenterId) => number,
): number {
  return countAtLeast(votersOf(configuration), value, reachedBy);
}

/**
 * The greatest value that a majority in every half has reached. For match indexes, this is the index that may commit
 * (Raft §5.3); for echoed rounds, the confirmed round (thesis §6.4).
 */
export function majorityValue<T extends number>(
  configuration: Configuration,
  reachedBy: (voter: DatacenterId) => T,
): T {
  const value = majorityValueOf(configuration.voters, reachedBy);
  const isDecided =
    !isJoint(configuration) ||
    countAtLeast(configuration.outgoing, value, reachedBy) >= majorityOf(configuration.outgoing);
  return isDecided ? value : majorityValueOf(configuration.outgoing, reachedBy);
}

/** Tallies the votes so far; a voter that is missing from `votes` has not responded. */
export function voteResultOf(configuration: Configuration, votes: ReadonlyMap<DatacenterId, boolean>): VoteResult {
  const results = halvesOf(configuration).map((voters) => voteResultOfHalf(voters, votes));
  if (results.includes("lost")) {
    return "lost";
  }
  return results.includes("pending") ? "pending" : "won";
}

function countAtLeast(
  voters: readonly DatacenterId[],
  value: number,
  reachedBy: (voter: DatacenterId) => number,
): number {
  let count = 0;
  for (const voter of voters) {
    if (reachedBy(voter) >= value) {
      count++;
    }
  }
  return count;
}

function majorityValueOf<T extends number>(voters: readonly DatacenterId[], reachedBy: (voter: DatacenterId) => T): T {
  const majority = majorityOf(voters);
  let greatest: T | undefined;
  for (const voter of voters) {
    const value = reachedBy(voter);
    if ((greatest === undefined || value > greatest) && countAtLeast(voters, value, reachedBy) >= majority) {
      greatest = value;
    }
  }
  assert(greatest !== undefined, "some voter's value is reached by a majority");
  return greatest;
}

function voteResultOfHalf(voters: readonly DatacenterId[], votes: ReadonlyMap<DatacenterId, boolean>): VoteResult {
  const majority = majorityOf(voters);
  let granted = 0;
  let refused = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    granted += vote === true ? 1 : 0;
    refused += vote === false ? 1 : 0;
  }
  if (granted >= majority) {
    return "won";
  }
  return refused > voters.length - majority ? "lost" : "pending";
}

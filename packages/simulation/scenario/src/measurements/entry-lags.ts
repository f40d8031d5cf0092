// The lag of every entry at one datacenter: from its commit until the datacenter first had it, by whatever means.
import type { Commit, CommitHistory } from "./commit-history.ts";
import type { ReplicaRecord } from "./replica-record.ts";

export interface EntryLag {
  readonly commit: Commit;
  /** Equal if the lag is known. The upper bound is infinite if the datacenter was not seen to get the entry. */
  readonly lowMs: number;
  readonly highMs: number;
}

/** Only of what it got as a learner. An abandoned entry that it never got is lost, and has no lag. */
export function* entryLagsOf(
  history: CommitHistory,
  replica: ReplicaRecord,
  { kind, endMs }: { readonly kind: "received" | "flushed" | "applied"; readonly endMs: number },
): Generator<EntryLag> {
  const gaps = replica.gapsUntil(endMs);
  const lagOf = (commit: Commit, atMs: number, isSeen: boolean): EntryLag => {
    const gap = gaps.find(({ fromMs, through }) => fromMs < atMs && history.covers(through, commit));
    const lowMs = Math.max(0, (gap?.fromMs ?? atMs) - commit.latestMs);
    return { commit, lowMs, highMs: isSeen ? Math.max(0, atMs - commit.earliestMs) : Number.POSITIVE_INFINITY };
  };
  let next = 0;
  for (const step of replica.steps[kind]) {
    for (let commit = history.commits[next]; commit !== undefined; commit = history.commits[++next]) {
      if (history.covers(step, commit)) {
        if (step.isLearner) {
          yield lagOf(commit, step.atMs, true);
        }
      } else if (!(commit.isAbandoned && step.epoch > commit.epoch)) {
        break;
      }
    }
  }
  for (const commit of history.commits.slice(next)) {
    if (!commit.isAbandoned && commit.leaderRegion !== replica.region) {
      yield lagOf(commit, endMs, false);
    }
  }
}

// Replica events, with stable names: for the log, and for reports that break down failover time.

/** All events and their meanings. */
export const REPLICA_EVENTS = {
  campaign_begun:
    "A voter asks for votes: `role` says whether for a trial round (pre_candidate) or in earnest (candidate).",
  leadership_won: "This replica leads in `term`.",
  leadership_lost: "This replica led in `term` and does not any more.",
  hand_over: "This leader is about to stop, or its disk is full, and hands over to `to`.",
  handed_over: "It did: `to` leads.",
  hand_over_failed: "It stops as the leader: `why`.",
  leader_seen: "This replica has learned that `leader` leads in `term`.",
  leader_missed: "This voter takes it that nobody leads any more.",
  serving_begun:
    "This leader may acknowledge commits and answer strong reads: it has the region lease, if one is needed.",
  serving_ended: "This replica may not acknowledge commits and answer strong reads any more.",
  epoch_begun: "This replica takes part in a later `epoch`, which `leader` leads if that is known.",
  epoch_claim: "A claim of an epoch by this replica has come a step further.",
  epoch_promised: "This replica has promised `epoch` to `claimant` and takes part in no earlier one.",
  role_changed: "This replica has become something else: `role` is what it is now.",
  ship_source: "This learner pulls from `source` now.",
  ship_source_lost: "This learner has given up `source`, which was silent or cut off itself.",
  ship_refused: "A source has turned this learner away.",
  snapshot_fetch: "This replica is too far behind for the log and fetches the state of `source`.",
  snapshot_failed: "A snapshot could not be taken in.",
  branch_quarantined: "Entries that a forced failover left behind were set aside here.",
  cluster_version: "The lowest protocol version among the members has changed.",
  blank_start: "This replica started with an empty disk and has heard whether there is a cluster.",
  disk_full_begun: "The disk of this replica has no room: it writes nothing new, and goes on serving reads.",
  disk_full_ended: "The disk of this replica has room again.",
  checkpoint_failed: "A checkpoint did not fit on the disk, so the log is not compacted. It is retried every second.",
  diverged: "The state of this replica differs from the others': it serves nothing any more.",
} as const;

export type ReplicaEventName = keyof typeof REPLICA_EVENTS;

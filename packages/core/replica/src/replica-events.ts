// Replica events, with stable names: for the log, and for reports that break down failover time.

/** All events and their meanings. */
export const REPLICA_EVENTS = {
  campaign_begun: "This voter requests votes: `role` is pre_candidate for a pre-vote, and candidate for an election.",
  leadership_won: "This replica is the leader of `term`.",
  leadership_lost: "This replica is no longer the leader of `term`.",
  hand_over: "This leader is shutting down or has a full or stalled disk, and transfers leadership to `to`.",
  handed_over: "The leadership transfer succeeded: `to` is the leader.",
  hand_over_failed: "The leadership transfer failed, for the reason `why`.",
  leader_seen: "This replica has learned that `leader` is the leader of `term`.",
  leader_missed: "This voter has lost its leader.",
  serving_begun: "This leader may acknowledge commits and serve strong reads: it has the region lease, if required.",
  serving_ended: "This replica may no longer acknowledge commits or serve strong reads.",
  epoch_begun: "This replica has joined a later `epoch`, whose leader is `leader` if that is known.",
  epoch_claim: "This replica's claim of an epoch has advanced by one step.",
  epoch_promised: "This replica has promised `epoch` to `claimant`, and rejects earlier epochs.",
  role_changed: "This replica's role has changed to `role`.",
  ship_source: "This learner now pulls from `source`.",
  ship_source_lost: "This learner has left `source`, which was silent or partitioned.",
  ship_refused: "A source has rejected this learner.",
  snapshot_fetch: "This replica cannot catch up from the log, and fetches a snapshot from `source`.",
  snapshot_failed: "A snapshot could not be installed.",
  branch_quarantined: "This replica has quarantined entries that a forced failover abandoned.",
  not_a_member:
    "`reportedBy` has reported that the cluster continues without this replica, at `index` of `epoch`. It serves nothing until it is added.",
  cluster_version: "The lowest protocol version among the members has changed.",
  blank_start: "This replica started with an empty disk, and has learned whether the cluster exists.",
  disk_full_begun: "This replica's disk is full: it rejects writes that add data, and continues to serve reads.",
  disk_full_ended: "This replica's disk has free space again.",
  disk_stalled: "This leader's disk is an election timeout behind its followers' disks, so it transfers leadership.",
  log_corrupt:
    "An applied log entry failed its checksum. The log is compacted past it, and learners that need it get a snapshot.",
  checkpoint_failed: "A checkpoint did not fit on the disk, so the log is not compacted. It is retried every second.",
  diverged:
    "This replica's state differs from the others' or, at `index` 0, its new cluster has met an existing one. It has stopped serving.",
} as const;

export type ReplicaEventName = keyof typeof REPLICA_EVENTS;

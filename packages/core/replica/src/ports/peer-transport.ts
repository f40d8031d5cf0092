// Messages between the datacenters' replicas.
import type { DatacenterId, Epoch, InstantMs, LogIndex, Region, Term, WallMs } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { Entry, LogBase, RaftMessage } from "@kvorum/raft";
import type { StateRow } from "./state-store.ts";

/**
 * From the leader: when entries became durable in two datacenters (commitAtMs[i] is that of entry firstIndex + i), and that every
 * commit acknowledged before asOfMs is at or below commitIndex.
 */
export interface CommitReport {
  readonly firstIndex: LogIndex;
  readonly commitAtMs: readonly InstantMs[];
  readonly commitIndex: LogIndex;
  readonly asOfMs: InstantMs;
}

/** A source's part of a proof of age (staleness/state-age.ts). */
export type AgeEcho = Pick<ShippedEntries, "echoMs" | "completeAgeMs">;

/** Traffic between voters. A message from another epoch is not passed to Raft. */
export interface RaftLaneMessage {
  readonly kind: "raft";
  readonly epoch: Epoch;
  readonly message: RaftMessage;
  readonly commits?: CommitReport;
  /** A follower's timestamp. */
  readonly askedAtMs?: InstantMs;
  /** The leader's echo of it, for the commit index of `commits`. */
  readonly age?: AgeEcho;
}

/** Where each epoch of the log begins, ascending; the first is epoch 0 from index 1. The last one is the current epoch. */
export type Lineage = readonly { readonly epoch: Epoch; readonly startIndex: LogIndex }[];

/** A replica's state digest at an index: equal on all replicas unless one has diverged. */
export interface DigestStatement {
  readonly index: LogIndex;
  /** Eight hex digits. */
  readonly digest: string;
}

/** The current epoch, where each epoch began, and the voters. */
export interface Announcement {
  readonly lineage: Lineage;
  readonly voters: readonly DatacenterId[];
}

/** A voter's periodic status, sent to every member. */
export interface PeerHeartbeat {
  readonly kind: "heartbeat";
  readonly digest: { readonly epoch: Epoch; readonly statement: DigestStatement } | null;
  /** Only from the leader. */
  readonly announcement: Announcement | null;
  readonly isDiskFull: boolean;
  /** The sender's disk is full, but has space for deletes. */
  readonly acceptsDeletes: boolean;
  /** Nothing reads from the sender, so it may get entries in batches. */
  readonly acceptsBatches: boolean;
  /** The sender's wall clock. */
  readonly wallAtMs: WallMs;
}

/** Region lease, epoch claims and heartbeats; they travel on the raft lane, also to and from learners. */
export type ControlMessage =
  /**
   * The leader requests a lease for its epoch from a datacenter of another region, valid for `durationMs` from receipt.
   */
  | { readonly kind: "lease_request"; readonly epoch: Epoch; readonly requestId: number; readonly durationMs: number }
  | { readonly kind: "lease_grant"; readonly epoch: Epoch; readonly requestId: number }
  /** The sender claims `epoch`; the receiver's promise permanently fences off all earlier epochs. */
  | { readonly kind: "epoch_claim"; readonly epoch: Epoch; readonly claimId: number }
  /** Sent once the promise is durable. `lastIndex`, `logEpoch`: the promiser's last committed entry. */
  | {
      readonly kind: "epoch_promise";
      readonly epoch: Epoch;
      readonly claimId: number;
      readonly logEpoch: Epoch;
      readonly lastIndex: LogIndex;
      /** The maximum remaining time of any lease that it granted to an earlier epoch, in ms. */
      readonly leaseRemainingMs: number;
    }
  /**
   * The epoch was promised to another claimant, or has begun. `lastIndex`: the sender's last index, 0 for an empty log.
   */
  | {
      readonly kind: "epoch_refused";
      readonly epoch: Epoch;
      readonly claimId: number;
      readonly promised: Epoch;
      readonly lastIndex: LogIndex;
    }
  /** Sent to a peer that is in an earlier epoch, and to the voters of a new one. */
  | ({ readonly kind: "epoch_notice" } & Announcement)
  | PeerHeartbeat;

/** The contents of a snapshot, in chunks that are pulled one by one. */
export interface SnapshotManifest {
  readonly snapshotId: number;
  /** The last entry that it contains. */
  readonly base: LogBase;
  /** Estimated row count, for progress reporting. */
  readonly rowsTotal: number;
}

/** Log shipping: a learner pulls, a source pushes committed entries within the window that the learner grants. */
export type ShipLaneMessage =
  /**
   * Starts or restarts a subscription to committed entries from fromIndex, with at most windowBytes of frames
   * unacknowledged.
   */
  | {
      readonly kind: "ship_pull";
      readonly subscription: number;
      readonly fromIndex: LogIndex;
      /** Epoch of entry fromIndex - 1: the source rejects a learner whose log has diverged from the lineage. */
      readonly lastEpoch: Epoch;
      /** The learner's epoch: it accepts entries only from sources in the same epoch. */
      readonly epoch: Epoch;
      readonly windowBytes: number;
      /** The learner's timestamp, returned as echoMs. */
      readonly askedAtMs: InstantMs;
    }
  /** Returns flow-control credit: everything up to `durableIndex` was received and flushed. */
  | {
      readonly kind: "ship_credit";
      readonly subscription: number;
      readonly durableIndex: LogIndex;
      readonly bytes: number;
      /** The learner asks for heartbeats at the idle rate. */
      readonly isIdle: boolean;
      readonly askedAtMs: InstantMs;
    }
  | { readonly kind: "ship_stop"; readonly subscription: number }
  /** Committed entries in order; empty as a heartbeat. */
  | {
      readonly kind: "ship_entries";
      readonly subscription: number;
      /** The source's epoch; the source has verified that the learner's log is part of its history. */
      readonly epoch: Epoch;
      readonly entries: readonly Entry[];
      /** Commit time per entry, NaN where the source does not know it. */
      readonly commitAtMs: readonly InstantMs[];
      /**
       * The next index of this subscription: all earlier entries have been sent. Lets the learner detect a loss at
       * once.
       */
      readonly nextIndex: LogIndex;
      /** Highest index that the source knows to be committed. */
      readonly commitIndex: LogIndex;
      /**
       * Every commit acknowledged before this instant is at or below `commitIndex`; NaN if the source does not know.
       */
      readonly asOfMs: InstantMs;
      /** The leader and its term as known to the source: the forwarding target for strong operations. */
      readonly leader: DatacenterId | null;
      readonly term: Term;
      /** The latest askedAtMs that the source had received, by the learner's clock; NaN when none. */
      readonly echoMs: InstantMs;
      /**
       * On receiving that timestamp, the source knew every commit acknowledged this long before, in ms; NaN if unknown.
       * With echoMs it proves an age without comparing clocks.
       */
      readonly completeAgeMs: number;
      /** The source's digest at some applied index; null if it has none. */
      readonly digest: DigestStatement | null;
    }
  | {
      readonly kind: "ship_refused";
      readonly subscription: number;
      /**
       * `overloaded`: it may serve soon, for example once it has installed a snapshot. `not_a_source`: it is shutting down, has
       * a full disk, has diverged, has promised a later epoch, or pulls from a sibling that it would normally serve.
       */
      readonly reason: "overloaded" | "not_a_source";
    }
  /** The learner is in an earlier epoch, or its log continues past the end of an epoch: this is the history to join. */
  | { readonly kind: "ship_diverged"; readonly subscription: number; readonly lineage: Lineage }
  /** Sent instead of compacted entries. The learner pulls the snapshot's chunks, then the log from base.index + 1. */
  | { readonly kind: "snapshot_offer"; readonly subscription: number; readonly manifest: SnapshotManifest }
  /** An explicit snapshot request, from a follower whose leader reported that its log is compacted. */
  | { readonly kind: "snapshot_ask"; readonly subscription: number }
  /** Chunks are numbered from 0; a lost chunk is pulled again. */
  | { readonly kind: "snapshot_pull"; readonly snapshotId: number; readonly chunk: number }
  | {
      readonly kind: "snapshot_chunk";
      readonly snapshotId: number;
      readonly chunk: number;
      readonly rows: readonly StateRow[];
      /** CRC-32 of the rows (snapshot-checksum.ts), over the bytes as the source read them. */
      readonly checksum: number;
      /** CRC-32 chained over all chunk checksums so far; the last one covers the whole snapshot. */
      readonly chainedChecksum: number;
      readonly isLast: boolean;
    }
  /** The source no longer has that snapshot: start over. */
  | { readonly kind: "snapshot_gone"; readonly snapshotId: number };

/** Client operations forwarded from a gateway to the leader, and their responses. */
export type ForwardLaneMessage =
  | {
      readonly kind: "forward_request";
      readonly requestId: number;
      readonly operation: Operation;
      readonly clientRegion: Region;
    }
  | { readonly kind: "forward_response"; readonly requestId: number; readonly outcome: Outcome }
  /**
   * Asks whether a forwarded operation is still in flight. The only response is `forward_missing`. With `isCancelled`, it
   * reports instead that the operation's client has disconnected.
   */
  | { readonly kind: "forward_inquiry"; readonly requestId: number; readonly isCancelled?: true }
  | { readonly kind: "forward_missing"; readonly requestId: number }
  /** Measures the link through the real data path. */
  | { readonly kind: "ping"; readonly pingId: number }
  | { readonly kind: "pong"; readonly pingId: number };

export type ShippedEntries = Extract<ShipLaneMessage, { kind: "ship_entries" }>;
export type SnapshotChunk = Extract<ShipLaneMessage, { kind: "snapshot_chunk" }>;

export type PeerMessage = RaftLaneMessage | ControlMessage | ShipLaneMessage | ForwardLaneMessage;
export type PeerLane = "raft" | "ship" | "forward";

/** Part of a large message has arrived over a slow link, which shows that its sender is alive. */
export interface MessagePart {
  readonly kind: "part";
  readonly lane: PeerLane;
}

export type MessageHandler = (from: DatacenterId, message: PeerMessage | MessagePart) => void;

/**
 * Best-effort delivery, ordered per connection. Two peers have several connections: one per lane and dialing side. A
 * message may be lost with its connection, but is never duplicated or altered. There is no ordering across connections:
 * a message may arrive after later ones, and after its sender or receiver has changed role or restarted. The exception: on one
 * lane, a request of an earlier process never arrives after one of its successor. Otherwise a leader could count an
 * acknowledgement of a disk that was lost since (recovery.ts of raft).
 *
 * A slow peer never blocks another: messages beyond its queue limit are dropped.
 */
export interface PeerTransport {
  /** Never throws and never blocks; messages to an unknown or partitioned peer are dropped. */
  send(to: DatacenterId, message: PeerMessage): void;
  /** Called once, before any message is delivered. */
  onMessage(handler: MessageHandler): void;
}

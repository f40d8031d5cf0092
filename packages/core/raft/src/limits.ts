// The hard bounds of the raft package, each with its unit and its reason. Bytes are bytes of encoded entries (frames).
import { assert } from "@kvorum/base";

const MIB = 1024 * 1024;

/**
 * Bytes per append. Large enough to amortize its fixed cost, and below gRPC's 4 MiB message limit. A heartbeat queued
 * behind it waits 30 ms on a 275 Mb/s transoceanic link, less than an election timeout.
 */
export const APPEND_BYTES_MAX = 1 * MIB;

/**
 * Bytes sent to one follower and not yet acknowledged: bandwidth x round-trip time, including a flush.
 * 10 Gb/s x 2.4 ms between zones is 3 MB; 275 Mb/s x 106 ms across an ocean is 3.6 MB. The limit is twice that.
 */
export const INFLIGHT_BYTES_MAX = 8 * MIB;

/**
 * Appends in that window: 5,000 loop iterations per second over a 200 ms round trip give 1,000; more means an
 * unresponsive follower.
 */
export const INFLIGHT_APPENDS_MAX = 4096;

/**
 * Uncommitted entries of a leader's own term. Beyond this, proposals are rejected, to bound memory and apply
 * backpressure.
 */
export const UNCOMMITTED_BYTES_MAX = 64 * MIB;

/**
 * Memory for the persisted and committed entries that apply, a follower or a learner still needs, so that they need not be read
 * from the disk: two windows' worth.
 */
export const TAIL_BYTES_MAX = 16 * MIB;
/** Memory for recent entries that nothing needs: a peer that reconnects resumes among them. */
export const TAIL_UNNEEDED_BYTES_MAX = MIB;
/** The heap that an entry takes besides its frame, in bytes: its object and two typed arrays (measured on Node 24). */
export const ENTRY_OBJECT_BYTES = 400;

/**
 * ReadIndex rounds in flight; later reads are batched into the next round. More than one round trip's worth gains
 * nothing.
 */
export const READ_ROUNDS_IN_FLIGHT_MAX = 64;

/**
 * In a stream of reads, the interval between rounds that go to all followers, in ms; those in between go to a bare majority.
 * It also bounds how long a read waits for a follower that fails. Reads that are further apart cost the followers little.
 */
export const READ_BROADCAST_INTERVAL_MS = 10;

/**
 * Rounds whose send times are kept until a majority has echoed them. Heartbeats alone need an election timeout's worth,
 * ten or twenty. Beyond the limit the oldest is dropped, since a later round also confirms it.
 */
export const ROUNDS_UNCONFIRMED_MAX = 256;

/** Heartbeats of an idle leader per election timeout: two in a row may be lost without causing an election. */
export const IDLE_HEARTBEATS_PER_ELECTION_TIMEOUT = 4;

assert(READ_ROUNDS_IN_FLIGHT_MAX < ROUNDS_UNCONFIRMED_MAX, "a round with reads should find its send time");
assert(APPEND_BYTES_MAX <= INFLIGHT_BYTES_MAX, "an append must fit into the window");
assert(INFLIGHT_BYTES_MAX <= TAIL_BYTES_MAX, "what is in flight should be served again from memory");
assert(INFLIGHT_BYTES_MAX <= UNCOMMITTED_BYTES_MAX, "a full window must not refuse proposals");

/**
 * Fraction of the election timeout used before the first term. There is no leader to disrupt, and a new cluster serves
 * a second earlier. Still long compared with the few ms of a pre-vote.
 */
export const FIRST_ELECTION_TIMEOUT_SHARE = 0.2;

/**
 * The interval of appends to a follower that the quorum does not need and no client reads from, in ms. It also bounds how long
 * a commit waits when the follower that was needed fails.
 */
export const FOLLOWER_BATCH_INTERVAL_MS = 40;

/**
 * A candidate with a slow disk waits at most this many further election timeouts for votes. One long pause of its process
 * looks like a slow disk, and must not delay the next election for as long again.
 */
export const VOTE_FLUSH_ELECTION_TIMEOUTS_MAX = 10;

// The hard bounds of the transport, with unit and reason.
import { assert } from "@kvorum/base";
import { QUEUE_LEASE_MS } from "@kvorum/kv";
import { MESSAGE_BYTES_MAX, SESSION_FRAME_BYTES } from "@kvorum/protocol";

const KIBIBYTE = 1024;
const MEBIBYTE = 1024 * KIBIBYTE;

/**
 * A peer frame that has passed this takes no further message, and one that is larger, since a message is, travels in parts of this
 * size. A link of 1 Mb/s carries one within half a second, which is as long as a peer may seem silent and another lane must wait.
 */
export const PEER_FRAME_BYTES = 64 * KIBIBYTE;

/** Waiting for one peer on one lane; past it messages are dropped. A stopped peer costs this much memory per lane. */
export const LANE_QUEUE_BYTES_MAX = 64 * MEBIBYTE;

/** Handed to a lane's socket and not yet taken by the kernel: enough to keep it busy, little enough to pack what waits. */
export const LANE_SOCKET_BYTES = 512 * KIBIBYTE;

/** What a frame weighs on an emulated link besides its bytes: HTTP/2, gRPC and protobuf headers. */
export const FRAME_OVERHEAD_BYTES = 40;

/** Pause before a peer is dialed again: doubles from the first to the longest, from the start once a dial succeeded. */
export const REDIAL_MS_MIN = 100;
export const REDIAL_MS_MAX = 2_000;

/** A peer that accepts a connection and answers nothing (a paused process) is given up after this. */
export const DIAL_TIMEOUT_MS = 5_000;
/** The same for one that has dialed this node meanwhile: a dial takes three round trips, at most 0.4 s each. */
export const DIAL_TIMEOUT_ALIVE_MS = 1_500;

/** Operations of one session without an outcome; past it they are refused with resource_exhausted. */
export const SESSION_OPERATIONS_MAX = 8_192;

/** Outcomes of one session that its client has not taken; past it no further operations are read from the session. */
export const SESSION_OUTGOING_BYTES_MAX = 8 * MEBIBYTE;

/** Answers that a client has not taken; past it reads that it has sent already are refused. About the largest answer. */
export const UNTAKEN_BYTES_MAX = 64 * MEBIBYTE;

/** A watch of a foreign client asks the replica again after this: a client that went away leaves no more behind, in ms. */
export const WATCH_POLL_MS = 10_000;

/** States that a watching client has not taken; past it no further changes are looked for. Ten of the largest values fit. */
export const WATCH_OUTGOING_BYTES_MAX = MEBIBYTE;

/** A stopping server waits this long for streams to close once every operation is answered: a cut-off client never does. */
export const CLOSE_MS_MAX = 1_000;

/** Weight on an emulated link of a unary message that carries no keys or values. */
export const SMALL_MESSAGE_BYTES = 64;

/** Of a port's connection limit. The rest is for peers, and for new connections until their first request. */
export const CLIENT_CONNECTIONS_SHARE = 0.9;
/** How long a port counts as at its limit after it closed a connection, in ms: long enough for an operator to ask. */
export const CONNECTION_LIMIT_MEMORY_MS = 60_000;

/** How often a server pings its connections and looks after those that have not answered, in ms. */
export const CONNECTION_LOOK_INTERVAL_MS = 5_000;
/** A connection without traffic is probed by the kernel after this, in ms, then ten times a second apart: lost after 15 s in all. */
export const TCP_KEEPALIVE_IDLE_MS = 5_000;
/** Bytes that were sent again so often reach nobody: the pauses double, so that is after 6 s, and after 15 s on the longest links. */
export const RETRANSMISSIONS_MAX = 5;

/** How often a node looks after the messages that its listeners hold, in ms. */
export const HELD_LOOK_INTERVAL_MS = 500;
/** A listener says every 2 s what it works on; without a word for as long it is late, in ms, and asked for a sign of life. */
export const LISTENER_LATE_MS = 2_000;
/** A listener that gives none within this, in ms, computes: twice the longest round trip on earth. */
export const LISTENER_ANSWER_MS_MAX = 1_000;
/** How long a node waits for a leader to hear a word in a listener's place, in ms. */
export const HELD_WORD_TIMEOUT_MS = 1_000;

assert(
  LISTENER_LATE_MS + LISTENER_ANSWER_MS_MAX + 2 * HELD_LOOK_INTERVAL_MS < QUEUE_LEASE_MS,
  "a node speaks for a listener before its lease is over",
);
assert(PEER_FRAME_BYTES <= LANE_QUEUE_BYTES_MAX, "a full frame may wait");
assert(
  2 * PEER_FRAME_BYTES < MESSAGE_BYTES_MAX,
  "a frame and its last message, however large, are taken by the receiver",
);
assert(SESSION_FRAME_BYTES < SESSION_OUTGOING_BYTES_MAX, "a frame of outcomes does not stop its session");
assert(DIAL_TIMEOUT_ALIVE_MS < DIAL_TIMEOUT_MS, "who is known to live has less time to answer");
assert(REDIAL_MS_MIN <= REDIAL_MS_MAX, "the first pause is the shortest");

/** Two monotonic clocks that began within this, in ms, are one: the wall clock that says so counts whole ms. */
export const SAME_CLOCK_MS_MAX = 5;
/** How often a node looks whether its wall clock was set, in ms: for so long lag across hosts is wrong by that step. */
export const CLOCK_LOOK_INTERVAL_MS = 10_000;

// The lane and direction of a peer message, for tests that intercept traffic between two replicas.
import type { PeerLane, PeerMessage } from "@kvorum/replica";
import { rowOf } from "./peer-codec/peer-messages.ts";

export function laneOf(message: PeerMessage): PeerLane {
  return rowOf(message).lane;
}

export function isAnswer(message: PeerMessage): boolean {
  return rowOf(message).isAnswer;
}

// Passes a peer's message to the component that handles its kind.
import { assertNever, type DatacenterId, type InstantMs } from "@kvorum/base";
import type { MessagePart, PeerMessage } from "./ports/peer-transport.ts";
import type { ReplicaParts } from "./replica-parts.ts";
import type { Request } from "./requests/request.ts";
import type { LeaderView } from "./requests/router.ts";

export interface Received {
  readonly from: DatacenterId;
  readonly message: Exclude<PeerMessage, { readonly kind: "ping" | "pong" }> | MessagePart;
}

/** An operation of a client or a peer. Its deadline is set when it is submitted. */
export type Submission = Omit<ConstructorParameters<typeof Request>[0], "deadlineAtMs">;

interface Loop {
  readonly parts: ReplicaParts;
  submit(submission: Submission): void;
  leaderView(now: InstantMs): LeaderView;
}

export function dispatchMessage(loop: Loop, { from, message }: Received, now: InstantMs): void {
  const { parts } = loop;
  switch (message.kind) {
    case "part":
      parts.messages.partOfMessage(from, message, now);
      break;
    case "raft":
      parts.messages.fromVoter(from, message, now);
      break;
    case "lease_request":
    case "lease_grant":
    case "epoch_claim":
    case "epoch_promise":
    case "epoch_refused":
    case "epoch_notice":
      if (message.kind === "epoch_refused") {
        parts.controls.answered(from, message);
      }
      parts.epochs.receive(from, message, parts.housekeeping.epochView(now));
      parts.housekeeping.request();
      break;
    case "heartbeat":
      parts.heartbeats.receive(from, message, parts.housekeeping.epochView(now));
      parts.housekeeping.request();
      break;
    case "ship_entries":
    case "ship_refused":
    case "ship_diverged":
    case "snapshot_offer":
      parts.messages.fromSource(from, message, now);
      break;
    case "ship_pull":
    case "ship_credit":
    case "ship_stop":
    case "snapshot_ask":
    case "snapshot_pull":
      parts.shipping.receive(from, message, now);
      break;
    case "snapshot_chunk":
    case "snapshot_gone":
      parts.catchUp.receive(from, message, now);
      break;
    case "forward_request":
      loop.submit(parts.forwarded.take(from, message));
      break;
    case "forward_response":
      parts.router.forwardReturned(message.requestId, message.outcome, loop.leaderView(now), now);
      break;
    case "forward_inquiry":
      parts.forwarded.inquired(from, message);
      break;
    case "forward_missing":
      parts.router.forwardMissing(message.requestId, loop.leaderView(now), now);
      break;
    default:
      assertNever(message);
  }
}

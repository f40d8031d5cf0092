// Tracks unread responses to unary reads per connection, and rejects further reads from a client that is not consuming
// them.
import type { Outcome } from "@kvorum/kv";
import { UNREAD_BYTES_MAX } from "../limits.ts";

/** Sent instead of the response. */
export const UNREAD_LIMIT_EXCEEDED: Outcome = {
  kind: "failed",
  code: "resource_exhausted",
  message: `read refused: this client has more than ${UNREAD_BYTES_MAX} bytes of unread responses`,
  leader: null,
};

interface Call {
  readonly cancelled: boolean;
  getPeer(): string;
  /** grpc-js emits this whenever a stream closes, even after its response was sent. */
  once(event: "cancelled", listener: () => void): unknown;
}

export class UnreadResponses {
  readonly #bytes = new Map<string, number>();

  /** Returns the outcome, which counts toward the limit until its call ends, or a rejection. */
  admit(call: Call, outcome: Outcome): Outcome {
    if (outcome.kind !== "read" || call.cancelled) {
      return outcome;
    }
    const peer = call.getPeer();
    if ((this.#bytes.get(peer) ?? 0) > UNREAD_BYTES_MAX) {
      return UNREAD_LIMIT_EXCEEDED;
    }
    const bytes = outcome.ranges.flat().reduce((sum, { key, value }) => sum + key.length + value.data.length, 0);
    this.#add(peer, bytes);
    call.once("cancelled", () => this.#add(peer, -bytes));
    return outcome;
  }

  #add(peer: string, bytes: number): void {
    const sum = (this.#bytes.get(peer) ?? 0) + bytes;
    if (sum === 0) {
      this.#bytes.delete(peer);
    } else {
      this.#bytes.set(peer, sum);
    }
  }
}

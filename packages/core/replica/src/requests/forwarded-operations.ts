// Operations that other nodes forwarded to this one, while they are in flight. The forwarding node receives the response, and inquires
// if it takes long (forwarder.ts).
import type { DatacenterId } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";
import type { PeerMessage, PeerTransport } from "../ports/peer-transport.ts";
import type { Request } from "./request.ts";

type ForwardRequest = Extract<PeerMessage, { readonly kind: "forward_request" }>;
type ForwardInquiry = Extract<PeerMessage, { readonly kind: "forward_inquiry" }>;
type ForwardedFields = Pick<
  ConstructorParameters<typeof Request>[0],
  "operation" | "clientRegion" | "source" | "isConnected" | "fromPeer" | "onOutcome"
>;

export class ForwardedOperations {
  readonly #transport: PeerTransport;
  readonly #underWay = new Map<DatacenterId, Set<number>>();

  constructor(transport: PeerTransport) {
    this.#transport = transport;
  }

  /** Registers the operation, and returns the fields for its request. */
  take(from: DatacenterId, { requestId, operation, clientRegion }: ForwardRequest): ForwardedFields {
    const underWay = this.#underWay.getOrInsertComputed(from, () => new Set());
    underWay.add(requestId);
    const onOutcome = (outcome: Outcome): void => {
      underWay.delete(requestId);
      this.#transport.send(from, { kind: "forward_response", requestId, outcome });
    };
    return {
      operation,
      clientRegion,
      source: "peer",
      isConnected: () => underWay.has(requestId),
      fromPeer: true,
      onOutcome,
    };
  }

  /** Handles an inquiry. No response means that the operation is in flight. */
  inquired(from: DatacenterId, { requestId, isCancelled }: Omit<ForwardInquiry, "kind">): void {
    if (isCancelled === true) {
      this.#underWay.get(from)?.delete(requestId);
    } else if (this.#underWay.get(from)?.has(requestId) !== true) {
      this.#transport.send(from, { kind: "forward_missing", requestId });
    }
  }
}

// Counts the messages that a datacenter sends to each other one, by what they are for. They are added up where they are sent, so that
// whoever watches a cluster asks for a few totals, however much continues.
import type { DatacenterId } from "@kvorum/base";
import type { SentMessages } from "@kvorum/protocol";
import type { PeerTransport } from "@kvorum/replica";
import { type FlowKind, flowKindOf } from "./flow-kind.ts";

export class PeerTraffic {
  readonly #sent = new Map<DatacenterId, Record<FlowKind, number>>();

  /** The same transport; what leaves by it is counted, and so is what is then lost. */
  counting(transport: PeerTransport): PeerTransport {
    return {
      send: (to, message) => {
        this.#countsOf(to)[flowKindOf(message)] += 1;
        transport.send(to, message);
      },
      onMessage: (handler) => transport.onMessage(handler),
    };
  }

  /** Since it began. */
  get totals(): readonly SentMessages[] {
    return [...this.#sent].map(([to, counts]) => ({ to, ...counts }));
  }

  #countsOf(to: DatacenterId): Record<FlowKind, number> {
    let counts = this.#sent.get(to);
    if (counts === undefined) {
      counts = { append: 0, ship: 0, request: 0, answer: 0, heartbeat: 0, other: 0 };
      this.#sent.set(to, counts);
    }
    return counts;
  }
}

// Counts outgoing peer messages by destination and kind. Aggregating at the sender keeps monitoring cheap at any
// traffic volume.
import type { DatacenterId } from "@kvorum/base";
import type { SentMessages } from "@kvorum/protocol";
import type { PeerTransport } from "@kvorum/replica";
import { type FlowKind, flowKindOf } from "./flow-kind.ts";

export class PeerTraffic {
  readonly #sent = new Map<DatacenterId, Record<FlowKind, number>>();

  /** Wraps the transport to count sent messages, including those later lost. */
  counting(transport: PeerTransport): PeerTransport {
    return {
      send: (to, message) => {
        this.#countsOf(to)[flowKindOf(message)] += 1;
        transport.send(to, message);
      },
      onMessage: (handler) => transport.onMessage(handler),
    };
  }

  /** Totals since startup. */
  get totals(): readonly SentMessages[] {
    const totals: SentMessages[] = [];
    this.#sent.forEach(({ append, ship, request, answer, heartbeat, other }, to) => {
      totals.push({ to, append, ship, request, answer, heartbeat, other });
    });
    return totals;
  }

  #countsOf(to: DatacenterId): Record<FlowKind, number> {
    return this.#sent.getOrInsertComputed(to, () => ({
      append: 0,
      ship: 0,
      request: 0,
      answer: 0,
      heartbeat: 0,
      other: 0,
    }));
  }
}

// The production transport's rules for one simulated process: where its messages go, and whose messages it accepts. The simulated
// network moves messages between hosts; a process knows its peers by name.
import type { DatacenterId } from "@kvorum/base";
import type { History, HistoryGate, MessagePart, PeerLane, PeerMessage } from "@kvorum/replica";
import { rowOf } from "@kvorum/transport";

export interface SimPeerOptions {
  readonly name: DatacenterId;
  readonly histories: HistoryGate;
  /** The host of each peer. The process exchanges messages only with nodes that have one of these names. */
  readonly addresses: ReadonlyMap<DatacenterId, DatacenterId>;
}

export interface Sender {
  readonly name: DatacenterId;
  readonly host: DatacenterId;
  /** When it sent the message: by the time of delivery, it may have lost its disk. */
  readonly history: History | null;
}

export class SimPeer {
  readonly name: DatacenterId;
  readonly histories: HistoryGate;
  readonly #addresses: SimPeerOptions["addresses"];
  /** The host that last called under each name. */
  readonly #callers: Record<PeerLane, Map<DatacenterId, DatacenterId>> = {
    raft: new Map(),
    ship: new Map(),
    forward: new Map(),
  };

  constructor({ name, histories, addresses }: SimPeerOptions) {
    this.name = name;
    this.histories = histories;
    this.#addresses = addresses;
  }

  /**
   * The host to which a message goes; undefined without a connection, as to this node itself. A response returns to the caller,
   * whatever address this process has for its name.
   */
  findHost(to: DatacenterId, message: PeerMessage): DatacenterId | undefined {
    if (to === this.name || !this.#addresses.has(to)) {
      return undefined;
    }
    const { lane, isAnswer } = rowOf(message);
    return (isAnswer ? this.#callers[lane] : this.#addresses).get(to);
  }

  /** `refused`: so is the sender's stream, and the sender learns of that. `dropped`: the message belongs to another history. */
  admit({ name, host, history }: Sender, message: PeerMessage | MessagePart): "admitted" | "refused" | "dropped" {
    const isRequest = message.kind !== "part" && !rowOf(message).isAnswer;
    if (!this.#addresses.has(name) || (isRequest && this.histories.refusesDuplicate(name, history))) {
      return "refused";
    }
    if (isRequest) {
      this.#callers[rowOf(message).lane].set(name, host);
    }
    return this.histories.admits(name, history, message) ? "admitted" : "dropped";
  }

  /** Learns the history of a sender whose stream this process has refused. */
  meetRefused({ name, history }: Sender): void {
    if (history !== null && !this.#addresses.has(name)) {
      this.histories.meetUnconnected(name, history);
    }
  }

  /** Learns the history of a process that has refused this one's stream. */
  meetRefuser({ name, histories: { own } }: SimPeer): void {
    if (own === null) {
      return;
    }
    if (this.histories.isOther(own)) {
      this.histories.meetOther(name, own);
    } else {
      this.histories.meetRefuser(name, own);
    }
  }
}

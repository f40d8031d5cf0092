// Handles the messages of the hooks in the application's processes.
import type { HookMessage, SupervisorMessage } from "@kvorum/preload/dev-protocol";
import type { Databases } from "../application/databases.ts";
import type { HookConnection } from "../application/hook-server.ts";
import type { BroadcastRelay } from "./broadcast-relay.ts";
import type { LeaderClient } from "./leader-client.ts";
import { type CollectorParts, RequestCollector } from "./request-collector.ts";
import type { SessionRecorder } from "./session-recorder.ts";

export interface ConnectionParts extends Omit<CollectorParts, "region" | "recorder"> {
  readonly leader: LeaderClient;
  readonly databases: Databases;
  readonly relay: BroadcastRelay;
  readonly recorder: SessionRecorder | undefined;
  readonly onMessage: (region: string, message: HookMessage) => void;
}

interface Peer {
  readonly region: string;
  readonly send: (message: SupervisorMessage) => void;
  readonly collector: RequestCollector;
  /** The last one that it was sent. */
  primaryRegion?: string;
}

export class HookConnections {
  readonly #parts: ConnectionParts;
  readonly #peers = new Set<Peer>();

  constructor(parts: ConnectionParts) {
    this.#parts = parts;
  }

  connect(region: string, send: Peer["send"]): HookConnection {
    const peer = { region, send, collector: new RequestCollector({ ...this.#parts, region }) };
    this.#peers.add(peer);
    return {
      handle: (message) => this.#handle(peer, message),
      close: () => {
        this.#peers.delete(peer);
        return peer.collector.close();
      },
    };
  }

  /** The hook counts round trips to that region, which a failover changes. */
  async #announcePrimaryRegion(peer: Peer): Promise<void> {
    const { primaryRegion } = await this.#parts.leader.leadership();
    if (primaryRegion !== peer.primaryRegion && this.#peers.has(peer)) {
      peer.primaryRegion = primaryRegion;
      peer.send({ kind: "primary_region", region: primaryRegion });
    }
  }

  #handle(peer: Peer, message: HookMessage): void {
    const { region, collector } = peer;
    const { databases, relay, recorder, leader, onMessage } = this.#parts;
    onMessage(region, message);
    switch (message.kind) {
      case "open": {
        const database = databases.nameOf(region, message.store, message.database);
        recorder?.addDatabase(database, leader.entriesOf(database));
        peer.send({ kind: "opened", database });
        void this.#announcePrimaryRegion(peer);
        break;
      }
      case "saved_http":
        collector.addHttp(message);
        break;
      case "saved_changes":
        recorder?.addChanges(message.changes);
        break;
      case "saved_fetch":
        recorder?.addFetch(message.fetch);
        break;
      case "read":
      case "write":
        collector.addCall(message);
        break;
      case "request":
        collector.endRequest(message);
        void this.#announcePrimaryRegion(peer);
        break;
      case "test_started":
        collector.endBackground();
        break;
      case "broadcast":
        // Within one copy Deno delivers the message itself.
        for (const target of [...this.#peers].filter((other) => other.region !== region)) {
          relay.send({ from: region, to: target.region }, () => target.send(message));
        }
        break;
      case "hello":
      case "listening":
      case "get_recording":
      case "races":
        break;
    }
  }
}

// Tracks a server's connections and detects dead ones.
//
// gRPC keepalive closes a connection that misses a ping. But a process with a blocked event loop misses pings while its
// kernel still acknowledges packets, so silence alone never closes a connection here. TCP keepalive detects an
// unreachable host on idle connections, and the kernel's retransmission count does on active ones.
import type { ServerHttp2Session } from "node:http2";
import { peerOf } from "./server-connections.ts";
import { type ConnectionPorts, findUnacknowledged } from "./unacknowledged.ts";

/** How often a server pings its connections and checks the unresponsive ones, in ms. */
const CONNECTION_LOOK_INTERVAL_MS = 5_000;

interface Connection {
  readonly session: ServerHttp2Session;
  readonly ports: ConnectionPorts;
  /** A ping is outstanding. */
  isSilent: boolean;
}

export class ClientConnections {
  readonly #findUnacknowledged: typeof findUnacknowledged;
  /** Keyed by peerOf. */
  readonly #connections = new Map<string, Connection>();
  readonly #timer = setInterval(() => void this.look(), CONNECTION_LOOK_INTERVAL_MS).unref();

  /** @param find finds connections with unacknowledged retransmissions; overridden in tests */
  constructor(find = findUnacknowledged) {
    this.#findUnacknowledged = find;
  }

  /** Must be called for each new connection. */
  follow(session: ServerHttp2Session): void {
    const { remotePort = 0, localPort = 0 } = session.socket;
    const peer = peerOf(session);
    this.#connections.set(peer, { session, ports: { localPort, remotePort }, isSilent: false });
    session.on("close", () => {
      if (this.#connections.get(peer)?.session === session) {
        this.#connections.delete(peer);
      }
    });
  }

  /** Calls back when the remote process responds; never if the connection closes first. */
  ping(peer: string, onAnswer: () => void): void {
    const connection = this.#connections.get(peer);
    if (connection !== undefined) {
      ping(connection.session, onAnswer);
    }
  }

  /** Closes dead connections and pings the others. */
  async look(): Promise<void> {
    const silent = [...this.#connections.values()].filter(({ isSilent }) => isSilent);
    for (const connection of this.#connections.values()) {
      if (!connection.isSilent) {
        connection.isSilent = true;
        ping(connection.session, () => {
          connection.isSilent = false;
        });
      }
    }
    const lost = silent.length === 0 ? [] : await this.#findUnacknowledged(silent.map(({ ports }) => ports));
    for (const { session } of silent.filter(({ ports }) => lost.includes(ports))) {
      session.destroy();
    }
  }

  /** Clients that are still authorized will reconnect. */
  endAll(): void {
    for (const { session } of this.#connections.values()) {
      session.destroy();
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}

function ping(session: ServerHttp2Session, onAnswer: () => void): void {
  if (!session.destroyed) {
    session.ping((error) => {
      if (error === null) {
        onAnswer();
      }
    });
  }
}

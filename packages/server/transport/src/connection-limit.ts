// Limits the connections of one port, so that they cannot exhaust memory or file descriptors.
//
// Rejecting new connections would let idle sockets lock out peers and operators. So a new connection is always
// accepted, and at the limit the oldest one without a slot is closed. A connection gets a slot, if one is free, with
// its first authorized request.
import type { Socket } from "node:net";

/**
 * The clients' share of a port's connection limit. The rest is for peers, and for new connections until their first
 * request.
 */
const CLIENT_CONNECTIONS_SHARE = 0.9;
/**
 * How long a port is reported as at its limit after evicting a connection, in ms: long enough for an operator to check.
 */
const CONNECTION_LIMIT_MEMORY_MS = 60_000;

type Endpoint = Pick<Socket, "remoteAddress" | "remotePort">;

export class ConnectionLimit {
  readonly #max: number;
  /** The connections that may be evicted, by remote address and port, oldest first. */
  readonly #evictable = new Map<string, Socket>();
  readonly #kept = new Map<string, Socket>();
  #evictions = 0;
  #evictedAtMs = Number.NEGATIVE_INFINITY;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#evictable.size + this.#kept.size;
  }

  get evictions(): number {
    return this.#evictions;
  }

  /** Whether a connection was recently closed because of the limit. */
  get isReached(): boolean {
    return performance.now() - this.#evictedAtMs < CONNECTION_LIMIT_MEMORY_MS;
  }

  add(socket: Socket): void {
    const [oldest] = this.size >= this.#max ? this.#evictable : [];
    if (oldest !== undefined) {
      this.#evictable.delete(oldest[0]);
      oldest[1].destroy();
      this.#evictions += 1;
      this.#evictedAtMs = performance.now();
    }
    const key = remoteKeyOf(socket);
    this.#evictable.set(key, socket);
    socket.once("close", () => {
      for (const sockets of [this.#evictable, this.#kept]) {
        if (sockets.get(key) === socket) {
          sockets.delete(key);
        }
      }
    });
  }

  /** Clients get a share of the slots, and peers all but one, so a new connection can always evict another. */
  keep(key: string, caller: "client" | "peer"): void {
    const socket = this.#evictable.get(key);
    const places = caller === "peer" ? this.#max - 1 : Math.floor(this.#max * CLIENT_CONNECTIONS_SHARE);
    if (socket !== undefined && this.#kept.size < places) {
      this.#evictable.delete(key);
      this.#kept.set(key, socket);
    }
  }
}

/** Matches the format in which grpc-js reports a call's peer. */
export function remoteKeyOf({ remoteAddress, remotePort }: Endpoint): string {
  return `${remoteAddress}:${remotePort}`;
}

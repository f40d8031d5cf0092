// A TCP relay that models a link: it forwards bytes in order after a fixed delay, and applies backpressure to a sender
// that exceeds its bandwidth.
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { assert } from "@kvorum/base";
import { monotonicNowMs } from "@kvorum/transport";
import type { DelayQueue } from "../../../packages/server/transport/src/emulated-wan/delay-queue.ts";

export interface Cable {
  readonly oneWayMs: number;
  /** Per direction. */
  readonly bytesPerSecond: number;
}

/** No delay and no bandwidth limit. */
export const NO_CABLE: Cable = { oneWayMs: 0, bytesPerSecond: Number.POSITIVE_INFINITY };

/** The maximum queueing on a saturated link, in ms. The rest stays in the kernel, which applies backpressure. */
const QUEUED_MS_MAX = 20;
/** One read may take seconds on a thin link, so it arrives in pieces, down to this size. */
const PACKET_BYTES = 1_400;

export const RELAYED_SOCKETS = { noDelay: true, allowHalfOpen: true } as const;

export class Relay implements AsyncDisposable {
  /** Applies to data sent after it is set. */
  cable: Cable = NO_CABLE;
  /** Silently drops all data. Existing connections are unusable afterwards. */
  isCut = false;
  readonly #to: { readonly host: string; readonly port: number };
  readonly #queue: DelayQueue;
  readonly #there: Direction;
  readonly #back: Direction;
  readonly #server = createServer(RELAYED_SOCKETS, (near) => this.connect(near));
  readonly #sockets = new Set<Socket>();

  /** @param queue keeps what is in flight; all relays of a test share one */
  constructor(to: { readonly host: string; readonly port: number }, queue: DelayQueue) {
    this.#to = to;
    this.#queue = queue;
    this.#there = new Direction(this, queue);
    this.#back = new Direction(this, queue);
  }

  /** @returns host:port of its near end */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const address = this.#server.address();
    assert(typeof address === "object" && address !== null, "a relay listens on a port");
    return `127.0.0.1:${address.port}`;
  }

  /** Breaks every connection; what is in flight is lost. New ones may follow at once. */
  breakConnections(): void {
    for (const socket of this.#sockets) {
      socket.resetAndDestroy();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    this.breakConnections();
    await once(this.#server, "close");
  }

  /**
   * The kernel completed the handshake immediately. To model it, the near end may send after one round trip, and the
   * far end after one and a half.
   */
  connect(near: Socket): void {
    const nowMs = monotonicNowMs();
    const { oneWayMs } = this.cable;
    this.#sockets.add(near);
    near.on("error", () => near.destroy());
    near.on("close", () => this.#sockets.delete(near));
    after(this.#queue, nowMs + 2 * oneWayMs, () => {
      if (near.destroyed) {
        return;
      }
      const far = connect({ ...this.#to, ...RELAYED_SOCKETS });
      this.#sockets.add(far);
      far.on("close", () => this.#sockets.delete(far));
      far.on("error", () => near.resetAndDestroy());
      near.on("error", () => far.resetAndDestroy());
      this.#there.carry(near, far);
      after(this.#queue, nowMs + 3 * oneWayMs, () => this.#back.carry(far, near));
    });
  }
}

/** One direction of a cable, shared by its connections. */
class Direction {
  readonly #relay: Relay;
  readonly #queue: DelayQueue;
  #busyUntilMs = 0;
  /** Keeps delivery in order, even if the delay is reduced. */
  #lastArrivalMs = 0;
  readonly #queuedUntilMs = new WeakMap<Socket, number>();

  constructor(relay: Relay, queue: DelayQueue) {
    this.#relay = relay;
    this.#queue = queue;
  }

  carry(from: Socket, to: Socket): void {
    from.on("data", (bytes: Buffer) => {
      const pieceBytes = Math.max(PACKET_BYTES, Math.ceil((this.#relay.cable.bytesPerSecond * QUEUED_MS_MAX) / 1e3));
      for (let rest = bytes; rest.length > 0; rest = rest.subarray(pieceBytes)) {
        const piece = rest.subarray(0, pieceBytes);
        this.#pass(from, piece.length, () => to.write(piece));
      }
    });
    from.on("end", () => this.#pass(from, 0, () => to.end()));
  }

  #pass(from: Socket, sizeBytes: number, deliver: () => void): void {
    if (this.#relay.isCut) {
      return;
    }
    const { oneWayMs, bytesPerSecond } = this.#relay.cable;
    const nowMs = monotonicNowMs();
    this.#busyUntilMs = Math.max(nowMs, this.#busyUntilMs) + (sizeBytes / bytesPerSecond) * 1e3;
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, this.#busyUntilMs + oneWayMs);
    after(this.#queue, this.#lastArrivalMs, deliver);
    if (this.#busyUntilMs - nowMs > QUEUED_MS_MAX) {
      from.pause();
      const untilMs = this.#busyUntilMs;
      // Not while later pieces of the same read are queued.
      after(this.#queue, untilMs - QUEUED_MS_MAX / 2, () => this.#queuedUntilMs.get(from) === untilMs && from.resume());
      this.#queuedUntilMs.set(from, untilMs);
    }
  }
}

function after(queue: DelayQueue, deliverAtMs: number, deliver: () => void): void {
  queue.hold({ deliverAtMs, deliver });
}

// The in-memory counterpart of the gRPC transport, for tests and the simulator, on any clock. Messages are passed as
// objects, without encoding. It is deterministic: the caller supplies the paths, with their delays and losses.
//
// The network provides only the port's guarantees. A process dials with its first request. Responses use the requester's
// connection and lane, and are lost without one. Order is per connection. A connection that breaks or exceeds gRPC's
// keepalive timeout loses its in-flight messages, and the next request redials. Messages may arrive after their sender
// has stopped, until its successor's first request arrives on their lane.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { KEEPALIVE_INTERVAL_MS, KEEPALIVE_TIMEOUT_MS } from "@kvorum/protocol";
import type { Clock, MessageHandler, MessagePart, PeerLane, PeerMessage, PeerTransport } from "@kvorum/replica";
import { PEER_FRAME_BYTES } from "../limits.ts";
import { rowOf } from "../peer-codec/peer-messages.ts";
import { messageBytes } from "./message-bytes.ts";

export interface PathEnds {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
  /** Whether the connection has ended, so that what waits for a full link need not be sent. */
  readonly isClosed: () => boolean;
}

/**
 * Sends a message or a part of it, of about this size on the wire. Calls back in the order of sending, at once or when a full
 * link has taken it, with its arrival time; null if it is lost. The function that `onSent` returns is called when the message
 * arrives: later, in the order of sending, and by that time.
 */
export type SendOnPath = (
  message: PeerMessage,
  sizeBytes: number,
  onSent: (arrivesAtMs: InstantMs | null) => (() => void) | undefined,
) => void;

export interface MemoryNetworkOptions {
  readonly clock: Pick<Clock, "now">;
  /** Called for each direction of a new connection. */
  readonly openPath: (ends: PathEnds) => SendOnPath;
  /** A message's size. Default: as over gRPC. */
  readonly sizeOf?: (message: PeerMessage, from: DatacenterId, to: DatacenterId) => number;
}

/** Whether a fault affects the connection from `dialer` to `acceptor`. */
export type ConnectionFilter = (dialer: DatacenterId, acceptor: DatacenterId) => boolean;

/** A running process. Messages in flight to it are lost when it stops, even if another process replaces it. */
interface Attachment {
  readonly id: DatacenterId;
  handler: MessageHandler | null;
  /** The number of the latest connection that has delivered a request, by dialer, then lane. */
  readonly accepted: Map<DatacenterId, Map<PeerLane, number>>;
}

interface Connection {
  /** In the order of dialing. */
  readonly number: number;
  readonly dialer: Attachment;
  readonly acceptor: Attachment;
  readonly requests: Map<PeerLane, Stream>;
  /** The response streams of the lanes on which a request has arrived. */
  readonly responses: Map<PeerLane, Stream>;
  readonly outbound: Path;
  readonly inbound: Path;
  isBroken: boolean;
}

/** One direction of a connection. */
interface Path {
  readonly send: SendOnPath;
  /** The latest arrival time on any lane. */
  lastArrivalMs: number;
}

/** One direction of one lane of a connection. */
interface Stream {
  readonly connection: Connection;
  readonly from: DatacenterId;
  readonly receiver: Attachment;
  /** Messages that became due while the connection was stalled. */
  held: readonly (PeerMessage | MessagePart)[];
}

/** A connection that delivers nothing for this many ms is closed, as by gRPC's keepalive. */
const SILENCE_MS_MAX = KEEPALIVE_INTERVAL_MS + KEEPALIVE_TIMEOUT_MS;

export class MemoryNetwork {
  readonly #options: MemoryNetworkOptions;
  readonly #attachments = new Map<DatacenterId, Attachment>();
  /**
   * The latest connection of each pair, by dialer, then acceptor. Nested, to avoid building a key for every message.
   */
  readonly #connections = new Map<DatacenterId, Map<DatacenterId, Connection>>();
  #dialed = 0;
  #standstills: readonly ConnectionFilter[] = [];
  /** Streams with held messages, including those of replaced connections. */
  readonly #holding = new Set<Stream>();

  constructor(options: MemoryNetworkOptions) {
    this.#options = options;
  }

  /** Starts a process of this datacenter, and detaches the previous one, if any. */
  attach(datacenter: DatacenterId): PeerTransport {
    const attachment: Attachment = { id: datacenter, handler: null, accepted: new Map() };
    this.#attachments.set(datacenter, attachment);
    return {
      send: (to, message) => {
        if (this.#attachments.get(datacenter) === attachment) {
          this.#send(attachment, to, message);
        }
      },
      onMessage: (handler) => {
        attachment.handler = handler;
      },
    };
  }

  /** Stops the process. It sends nothing more, and messages in flight to it are lost. */
  detach(datacenter: DatacenterId): void {
    this.#attachments.delete(datacenter);
  }

  /** Breaks connections, and drops their in-flight messages. */
  disconnect(concerns: ConnectionFilter): void {
    for (const dialed of this.#connections.values()) {
      for (const connection of dialed.values()) {
        connection.isBroken ||= concerns(connection.dialer.id, connection.acceptor.id);
      }
    }
  }

  /**
   * Stalls connections: nothing is delivered, and nothing is lost.
   * @returns a function that resumes them and delivers the held messages at once, in order
   */
  standStill(concerns: ConnectionFilter): () => void {
    this.#standstills = [...this.#standstills, concerns];
    return () => {
      this.#standstills = this.#standstills.filter((other) => other !== concerns);
      for (const stream of [...this.#holding].filter(({ connection }) => !this.#standsStill(connection))) {
        const { held } = stream;
        stream.held = [];
        this.#holding.delete(stream);
        for (const message of held) {
          this.#arrive(stream, message);
        }
      }
    };
  }

  #send(sender: Attachment, to: DatacenterId, message: PeerMessage): void {
    const receiver = this.#attachments.get(to);
    if (receiver === undefined) {
      return;
    }
    const { lane, isAnswer } = rowOf(message);
    const connection = isAnswer
      ? this.#find(receiver, sender)
      : (this.#find(sender, receiver) ?? this.#dial(sender, receiver));
    const stream = isAnswer ? connection?.responses.get(lane) : connection && this.#requestStream(connection, lane);
    if (connection === undefined || stream === undefined) {
      return;
    }
    const path = isAnswer ? connection.inbound : connection.outbound;
    const sizeBytes = this.#options.sizeOf?.(message, sender.id, to) ?? messageBytes(message);
    let isInFlight = true;
    for (let sentBytes = 0; sentBytes < sizeBytes && isInFlight; sentBytes += PEER_FRAME_BYTES) {
      const partBytes = Math.min(PEER_FRAME_BYTES, sizeBytes - sentBytes);
      const arriving = sentBytes + partBytes === sizeBytes ? message : ({ kind: "part", lane } as const);
      path.send(message, partBytes, (arrivesAtMs) => {
        isInFlight &&= arrivesAtMs !== null && this.#checkKeepalive(connection, path, arrivesAtMs);
        return isInFlight ? () => this.#arrive(stream, arriving) : undefined;
      });
    }
  }

  /** Breaks the connection if its keepalive would time out before this arrival. @returns false in that case */
  #checkKeepalive(connection: Connection, path: Path, arrivesAtMs: InstantMs): boolean {
    const { clock } = this.#options;
    if (arrivesAtMs - Math.max(clock.now(), path.lastArrivalMs) > SILENCE_MS_MAX) {
      connection.isBroken = true;
      return false;
    }
    path.lastArrivalMs = Math.max(path.lastArrivalMs, arrivesAtMs);
    return true;
  }

  #arrive(stream: Stream, message: PeerMessage | MessagePart): void {
    const { connection, from, receiver } = stream;
    if (connection.isBroken || this.#attachments.get(receiver.id) !== receiver) {
      return;
    }
    if (this.#standsStill(connection)) {
      stream.held = [...stream.held, message];
      this.#holding.add(stream);
      return;
    }
    const lane = message.kind === "part" ? message.lane : rowOf(message).lane;
    if (receiver === connection.dialer || this.#acceptLane(connection, lane)) {
      receiver.handler?.(from, message);
    }
  }

  #standsStill({ dialer, acceptor }: Connection): boolean {
    return this.#standstills.some((concerns) => concerns(dialer.id, acceptor.id));
  }

  /** The connection that one process has dialed to another; undefined if there is none, or it broke. */
  #find(dialer: Attachment, acceptor: Attachment): Connection | undefined {
    const connection = this.#connections.get(dialer.id)?.get(acceptor.id);
    const isTheirs = connection?.dialer === dialer && connection.acceptor === acceptor && !connection.isBroken;
    return isTheirs ? connection : undefined;
  }

  #dial(dialer: Attachment, acceptor: Attachment): Connection {
    this.#dialed += 1;
    const isClosed = (): boolean =>
      connection.isBroken || [dialer, acceptor].some((end) => this.#attachments.get(end.id) !== end);
    const open = (from: Attachment, to: Attachment): Path => ({
      send: this.#options.openPath({ from: from.id, to: to.id, isClosed }),
      lastArrivalMs: Number.NEGATIVE_INFINITY,
    });
    const connection: Connection = {
      number: this.#dialed,
      dialer,
      acceptor,
      requests: new Map(),
      responses: new Map(),
      outbound: open(dialer, acceptor),
      inbound: open(acceptor, dialer),
      isBroken: false,
    };
    const dialed = this.#connections.getOrInsertComputed(dialer.id, () => new Map<DatacenterId, Connection>());
    dialed.set(acceptor.id, connection);
    return connection;
  }

  #requestStream(connection: Connection, lane: PeerLane): Stream {
    const { requests, dialer, acceptor } = connection;
    return requests.getOrInsertComputed(lane, () =>
      this.#createStream(connection, { from: dialer.id, receiver: acceptor }),
    );
  }

  /** @returns false if a later connection has replaced this one on the lane */
  #acceptLane(connection: Connection, lane: PeerLane): boolean {
    const { number, responses, dialer, acceptor } = connection;
    const accepted = acceptor.accepted.get(dialer.id) ?? new Map<PeerLane, number>();
    const latest = accepted.get(lane) ?? 0;
    if (number > latest) {
      acceptor.accepted.set(dialer.id, accepted.set(lane, number));
      responses.set(lane, this.#createStream(connection, { from: acceptor.id, receiver: dialer }));
    }
    return number >= latest;
  }

  #createStream(connection: Connection, { from, receiver }: Pick<Stream, "from" | "receiver">): Stream {
    return { from, receiver, connection, held: [] };
  }
}

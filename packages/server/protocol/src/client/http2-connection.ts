// gRPC calls on one HTTP/2 connection. A call is one stream: a POST to /service/method, length-prefixed messages in both
// directions, and trailers with `grpc-status` and a percent-encoded `grpc-message`. A call that fails at once may have
// those in its headers instead. The connection keeps the process alive only while a call is in flight.
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from "node:http2";
import { connect as connectTcp, isIP, type Socket } from "node:net";
import { unescape as percentDecode } from "node:querystring";
import { connect as connectTls, type SecureContext } from "node:tls";
import { type ByteSource, KvorumError } from "@kvorum/base";
import { CONNECTION_WINDOW_BYTES, STREAM_WINDOW_BYTES } from "../limits.ts";
import { type CallFailure, explainConnectionFailure, STATUS } from "./call-error.ts";
import { socketLookup } from "./host-lookup.ts";
import { frameMessage, MessageDecoder } from "./message-framing.ts";

/** Deno checks --allow-net against a name only if it resolves the name itself. Neither it nor Bun has libuv's limit on lookups. */
const LOOKUP = "deno" in process.versions || "bun" in process.versions ? {} : { lookup: socketLookup };

export interface CallEvents {
  onMessage(message: Buffer): void;
  /** Called once, as the last event. Null: status OK. */
  onEnd(failure: CallFailure | null): void;
}

export interface Call {
  /** @param onWritten called once the kernel has the message */
  write(message: ByteSource, onWritten?: () => void): void;
  /** Half-closes the call, after a last message if one is given. */
  end(message?: Uint8Array): void;
  cancel(failure?: CallFailure): void;
}

const GRPC_HEADERS = { ":method": "POST", "content-type": "application/grpc", te: "trailers" } as const;
const CANCELLED: CallFailure = { status: STATUS.cancelled, message: "cancelled" };

export class Http2Connection {
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;
  readonly #calls = new Set<Call>();
  /** The server has sent its HTTP/2 settings. */
  #isEstablished = false;
  #isDraining = false;

  /** @param address host:port. @param secureContext null: no TLS */
  constructor(address: string, secureContext: SecureContext | null) {
    const authority = new URL(`${secureContext === null ? "http" : "https"}://${address}`);
    this.#socket = openSocket(address, secureContext);
    this.#session = connect(authority, {
      createConnection: () => this.#socket,
      settings: { initialWindowSize: STREAM_WINDOW_BYTES, enablePush: false },
      // Node refuses new streams above 10 MB of queued data by default. The SDK bounds what it sends.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    this.#session.once("remoteSettings", () => {
      this.#isEstablished = true;
      this.#session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
    });
    this.#session.on("goaway", () => this.drain());
    this.#session.on("error", (error) => this.#fail(error));
    this.#session.on("close", () => this.#fail());
    this.#socket.on("error", (error) => this.#fail(error));
  }

  get acceptsCalls(): boolean {
    return !this.#isDraining && !this.#session.closed && !this.#session.destroyed;
  }

  /** Whether the other end is a proxy, by a setting that is distinctive of a node. Valid once a response has arrived. */
  get isProxied(): boolean {
    return this.#session.remoteSettings?.initialWindowSize !== STREAM_WINDOW_BYTES;
  }

  /** Precondition: `acceptsCalls`. */
  call(headers: OutgoingHttpHeaders, { onMessage, onEnd }: CallEvents): Call {
    const stream = this.#session.request({ ...GRPC_HEADERS, ...headers });
    const finish = (failure: CallFailure | null): void => {
      if (this.#calls.delete(call)) {
        // Servers rate-limit resets, so a stream that both sides have ended is not reset.
        if (failure !== null || !stream.writableEnded) {
          stream.close(constants.NGHTTP2_CANCEL);
        }
        this.#releaseIfIdle();
        onEnd(failure);
      }
    };
    const call: Call = {
      write: (message, onWritten) => void stream.write(frameMessage(message), onWritten),
      end: (message) => void stream.end(message && frameMessage(message)),
      cancel: (failure = CANCELLED) => finish(failure),
    };
    this.#calls.add(call);
    this.#session.ref();
    this.#readResponse(stream, { onMessage: (message) => this.#calls.has(call) && onMessage(message), onEnd: finish });
    return call;
  }

  /** Calls back after the handshakes of TCP and TLS, unless they are over already. */
  onceConnected(callback: () => void): void {
    this.#session.once("connect", callback);
  }

  /** Accepts no new calls, and closes when those in flight have ended. */
  drain(): void {
    this.#isDraining = true;
    this.#releaseIfIdle();
  }

  /** May call `onEnd` several times; the first one counts. */
  #readResponse(stream: ClientHttp2Stream, { onMessage, onEnd }: CallEvents): void {
    const decoder = new MessageDecoder();
    let trailers: IncomingHttpHeaders = {};
    // Trailers can arrive before buffered messages have been read, so the status counts only at the end of the data.
    const endWithStatus = (): void => {
      if (trailers["grpc-status"] !== undefined) {
        const status = Number(trailers["grpc-status"]);
        onEnd(
          status === STATUS.ok
            ? null
            : { status, message: percentDecode(String(trailers["grpc-message"] ?? "")), trailers },
        );
      }
    };
    const onTrailers = (received: IncomingHttpHeaders): void => {
      trailers = received;
      if (stream.readableEnded) {
        endWithStatus();
      }
    };
    const onClose = (error?: Error): void => {
      endWithStatus();
      onEnd(this.#failureFrom(error));
    };
    stream.on("response", (headers) => {
      if (headers["grpc-status"] !== undefined) {
        onTrailers(headers);
      } else if (headers[":status"] !== constants.HTTP_STATUS_OK) {
        onEnd({ status: STATUS.unavailable, message: `it answers HTTP ${headers[":status"]}, not gRPC` });
      }
    });
    stream.on("data", (chunk: Buffer) => {
      let messages: readonly Buffer[] = [];
      try {
        messages = decoder.push(chunk);
      } catch (cause) {
        onEnd({ status: STATUS.unavailable, message: KvorumError.from(cause).message, cause });
      }
      messages.forEach(onMessage);
    });
    stream.on("end", () => {
      endWithStatus();
      stream.end(); // without a status, this leads to "close"
    });
    stream.on("trailers", onTrailers).on("error", onClose).on("close", onClose);
  }

  #fail(error?: Error): void {
    this.drain();
    for (const call of this.#calls) {
      call.cancel(this.#failureFrom(error));
    }
  }

  #failureFrom(cause: NodeJS.ErrnoException | undefined): CallFailure {
    const isByProxy = this.#isEstablished && !this.#session.destroyed && this.isProxied;
    // The AggregateError for a name with several addresses has a code and no message.
    const message = this.#isEstablished
      ? `connection dropped${isByProxy ? " by a proxy, which must forward gRPC over HTTP/2 (grpc_pass in nginx)" : ""}`
      : explainConnectionFailure(cause?.message || cause?.code || "Failed to connect");
    return { status: STATUS.unavailable, message, cause };
  }

  #releaseIfIdle(): void {
    if (this.#calls.size > 0) {
      return;
    }
    // Unreferencing does not cover a connection attempt, so one that no call waits for is aborted.
    if (this.#isDraining || !this.#isEstablished) {
      this.#session.destroy();
      this.#socket.destroy();
    } else {
      this.#session.unref();
    }
  }
}

export function openSocket(address: string, secureContext: SecureContext | null): Socket {
  const colonAt = address.lastIndexOf(":");
  const host = address.slice(0, colonAt).replace(/^\[|\]$/g, "");
  const port = Number(address.slice(colonAt + 1));
  if (secureContext === null) {
    return connectTcp({ host, port, ...LOOKUP, noDelay: true });
  }
  // SNI must not carry an IP address. The certificate is checked against `host` either way.
  const sni = isIP(host) === 0 ? { servername: host } : {};
  return connectTls({
    host,
    port,
    ...LOOKUP,
    secureContext,
    ALPNProtocols: ["h2"],
    rejectUnauthorized: true,
    ...sni,
  });
}

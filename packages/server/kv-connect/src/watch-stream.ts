// Streams the initial state of the watched keys and each change, until the client disconnects or the node stops. It
// long-polls the local replica with a bookmark, so frames are monotonic whichever replica answers.

import {
  bookmarkOf,
  type Consistency,
  isWatchChange,
  type Outcome,
  seenIn,
  TIMEOUT_MS_DEFAULT,
  type WatchOperation,
} from "@kvorum/kv";
import { delay } from "@kvorum/runtime";
import type { ClientAudit } from "./client-audit.ts";
import { type ClientLink, departure } from "./client-link.ts";
import type { TaggedClient } from "./client-tags.ts";
import { encodeWatchFrame, PING_FRAME } from "./datapath-responses.ts";
import type { ResponseWriter } from "./http-messages.ts";
import { HEADERS_BYTES, RETRY_PAUSE_MS, WATCH_FRAMES_IN_FLIGHT_MAX } from "./limits.ts";
import type { Caller, OperationHandler } from "./operation-handler.ts";
import type { EndpointKind } from "./target.ts";

/** A watch's long-poll duration, in ms. A poll that ends without a change sends a ping, as in the reference server. */
const WATCH_POLL_MS = 5_000;

export interface WatchOptions {
  readonly keys: readonly Uint8Array[];
  readonly database: string;
  readonly endpointKind: EndpointKind;
  readonly caller: Caller;
  readonly link: ClientLink;
  readonly writer: ResponseWriter;
  readonly operationHandler: OperationHandler;
  /** Called before every poll, to mark the database as in use. */
  readonly onPoll: () => void;
  /** null: the client cannot be identified. */
  readonly client: TaggedClient | null;
  readonly audit: ClientAudit;
}

type ReadOutcome = Extract<Outcome, { readonly kind: "read" }>;

/**
 * Serves the watch until it ends. Returns the failure of the first read if nothing was sent yet; otherwise null.
 *
 * On the strong endpoint the first read is strong, so a program sees its earlier writes. Later reads use the nearest
 * replica.
 */
export async function streamWatch(
  options: WatchOptions,
): Promise<Extract<Outcome, { readonly kind: "failed" }> | null> {
  const { operationHandler, endpointKind } = options;
  const first = await poll(options, {
    seen: null,
    consistency: { level: endpointKind },
    timeoutMs: TIMEOUT_MS_DEFAULT,
  });
  if (first.kind === "failed") {
    return first;
  }
  if (first.kind === "read") {
    const stream = new FrameStream(options);
    stream.start();
    await stream.show(first);
    await follow(options, stream, first);
    await stream.end(operationHandler);
  }
  return null;
}

async function follow(options: WatchOptions, stream: FrameStream, first: ReadOutcome): Promise<void> {
  let seen = seenIn(first);
  let bookmark = bookmarkOf(first);
  while (stream.isOpen) {
    const consistency: Consistency = { level: "session", bookmark };
    const outcome = await options.operationHandler.untilDraining(
      poll(options, { seen, consistency, timeoutMs: WATCH_POLL_MS }),
    );
    if (outcome === null || isEnd(outcome)) {
      return;
    }
    if (outcome.kind !== "read") {
      await stream.pingIfSilent();
      await delay(RETRY_PAUSE_MS);
      continue;
    }
    if (isWatchChange(outcome, { seen })) {
      await stream.show(outcome);
    } else {
      await stream.pingIfSilent();
    }
    [seen, bookmark] = [seenIn(outcome), bookmarkOf(outcome)];
  }
}

function poll(
  { keys, database, caller, operationHandler, onPoll, client, audit }: WatchOptions,
  step: Pick<WatchOperation, "seen" | "consistency" | "timeoutMs">,
): Promise<Outcome> {
  onPoll();
  const auditFields = client !== null && audit.isRunning ? { audit: audit.auditMetadataOf(client) } : {};
  return operationHandler.submit({ kind: "watch", keys, database, ...step, ...auditFields }, caller);
}

/** Whether the client should restart the watch, on another node or on the surviving branch. */
function isEnd(outcome: Outcome): boolean {
  return outcome.kind === "failed" && ["bookmark_lost", "shutting_down", "unauthenticated"].includes(outcome.code);
}

/** Sends frames in order over the client's link, with backpressure. */
class FrameStream {
  readonly #link: ClientLink;
  readonly #writer: ResponseWriter;
  readonly #client: TaggedClient | null;
  readonly #audit: ClientAudit;
  readonly #inFlight = new Set<Promise<void>>();
  #sentAtMs = performance.now();

  constructor({ link, writer, client, audit }: Pick<WatchOptions, "link" | "writer" | "client" | "audit">) {
    this.#link = link;
    this.#writer = writer;
    this.#client = client;
    this.#audit = audit;
  }

  get isOpen(): boolean {
    return !this.#writer.gone;
  }

  start(): void {
    this.#writer.startStream("application/octet-stream");
  }

  async show({ ranges, provenance }: ReadOutcome): Promise<void> {
    const client = this.#client;
    await this.#send(encodeWatchFrame(ranges), () => {
      if (client !== null && this.#audit.isRunning) {
        this.#audit.told(client.name, "saw", provenance.versionstamp);
      }
    });
  }

  async #send(frame: Uint8Array, onArrived: () => void): Promise<void> {
    this.#sentAtMs = performance.now();
    const sent = this.#cross(frame, onArrived);
    this.#inFlight.add(sent);
    void sent.then(() => this.#inFlight.delete(sent)); // never rejects
    if (this.#inFlight.size >= WATCH_FRAMES_IN_FLIGHT_MAX) {
      await Promise.race(this.#inFlight);
    }
  }

  async pingIfSilent(): Promise<void> {
    if (performance.now() - this.#sentAtMs >= WATCH_POLL_MS) {
      await this.#send(PING_FRAME, () => {});
    }
  }

  /** Ends after the last frame, or immediately on shutdown, which a stalled client would otherwise block. */
  async end(operationHandler: OperationHandler): Promise<void> {
    await operationHandler.untilDraining(Promise.all(this.#inFlight));
    this.#writer.end();
  }

  /** A dropped frame is never redelivered, so the stream must not continue. */
  async #cross(frame: Uint8Array, onArrived: () => void): Promise<void> {
    if (await departure(this.#link, frame.length + HEADERS_BYTES)) {
      onArrived();
      await this.#writer.write(frame);
    } else {
      this.#writer.reset();
    }
  }
}

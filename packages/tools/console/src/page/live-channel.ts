// The channel to the console's server: updates as server-sent events, commands as POST requests. It uses fetch because an
// EventSource cannot send the bearer token.
import type { Channel, Command } from "../protocol/channel.ts";
import { SILENCE_MS_MAX } from "../protocol/limits.ts";
import type { Failure, TimeState, Update } from "../protocol/update.ts";
import { type ApiClient, failureOf } from "./api/api-client.ts";

type Listener = (updates: readonly Update[]) => void;

/** Delay between attempts to reconnect to the server. */
const RETRY_MS = 1_000;

export class LiveChannel implements Channel {
  readonly pageId: string;
  readonly #api: ApiClient;
  readonly #listeners = new Set<Listener>();
  #time: TimeState = { atMs: 0, endMs: 0, speed: 0, isVirtual: false, traceHash: null };
  /** Resolves when all commands so far were accepted or rejected. Never rejects. */
  #sent: Promise<void> = Promise.resolve();
  #refusals = 0;

  constructor(api: ApiClient, pageId: string) {
    this.#api = api;
    this.pageId = pageId;
  }

  /** Commands are sent in order, so that a watch followed by a write sees the write. */
  send(command: Command): void {
    this.#sent = this.#sent.then(() =>
      this.#api.post("wishes", { ...command, pageId: this.pageId }).then(
        () => {},
        (error: unknown) => this.#refuse(command, failureOf(error)),
      ),
    );
  }

  /** The clock is shown as stopped while the server is unreachable. */
  listen(onUpdates: Listener): () => void {
    const ended = new AbortController();
    this.#listeners.add(onUpdates);
    void this.#follow(onUpdates, ended.signal);
    return () => {
      this.#listeners.delete(onUpdates);
      ended.abort();
    };
  }

  /** Reports a rejected command locally, with a negative id that the server never assigns. */
  #refuse(command: Command, failure: Failure): void {
    if (command.kind !== "act") {
      return;
    }
    this.#refusals += 1;
    const { atMs } = this.#time;
    const id = -this.#refusals;
    const outcome = { kind: "failed", ...failure } as const;
    for (const listener of this.#listeners) {
      listener([
        { kind: "event", event: { kind: "acted", id, atMs, act: command.act } },
        { kind: "event", event: { kind: "ended", id, atMs, tookMs: 0, outcome } },
      ]);
    }
  }

  /** The server resends the whole history on each connection. */
  async #follow(onUpdates: Listener, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const failure = await this.#read(onUpdates, signal).then(() => null, failureOf);
      if (!signal.aborted) {
        const connection = failure?.code === "refused" ? "refused" : "lost";
        this.#api.disconnected(connection);
        onUpdates([
          { kind: "disconnected", connection },
          { kind: "time", time: { ...this.#time, speed: 0 } },
        ]);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  /** Delivers one list per event, until the server closes the stream or falls silent. */
  async #read(onUpdates: Listener, signal: AbortSignal): Promise<void> {
    const silence = new AbortController();
    const startTimer = () => setTimeout(() => silence.abort(), SILENCE_MS_MAX);
    let timer = startTimer();
    try {
      const { body } = await this.#api.request("news", { signal: AbortSignal.any([signal, silence.signal]) });
      let text = "";
      for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        const events = (text + part).split("\n\n");
        text = events.pop() ?? "";
        for (const event of events) {
          const updates: readonly Update[] = JSON.parse(event.slice("data: ".length));
          this.#time = updates.findLast((one) => one.kind === "time")?.time ?? this.#time;
          this.#api.connected(this.#time.atMs);
          onUpdates(updates);
        }
        clearTimeout(timer);
        timer = startTimer();
      }
    } finally {
      clearTimeout(timer);
    }
  }
}

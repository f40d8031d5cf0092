// The channel to the console's server: updates as server-sent events, commands as POST requests. It uses fetch because an
// EventSource cannot send the bearer token.
import type { Channel, Command } from "../protocol/channel.ts";
import type { TimeState, Update } from "../protocol/update.ts";

type Listener = (updates: readonly Update[]) => void;

/** Delay between attempts to reconnect to the server. */
const RETRY_MS = 1_000;

export class LiveChannel implements Channel {
  readonly #address: URL;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #listeners = new Set<Listener>();
  #time: TimeState = { atMs: 0, endMs: 0, speed: 0, isVirtual: false, traceHash: null };
  /** Resolves when all commands so far were accepted or rejected. Never rejects. */
  #sent: Promise<void> = Promise.resolve();
  #refusals = 0;

  /** @param address the page's URL */
  constructor(address: URL) {
    this.#address = address;
    this.#headers = { authorization: `Bearer ${address.hash.slice(1)}` };
  }

  /** Commands are sent in order, so that a watch followed by a write sees the write. */
  send(command: Command): void {
    this.#sent = this.#sent.then(async () => {
      const refusal = await this.#send(command).catch(String);
      if (refusal !== null) {
        this.#refuse(command, refusal);
      }
    });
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

  /** @returns the reason for a rejection; null if accepted */
  async #send(command: Command): Promise<string | null> {
    const answer = await fetch(new URL("api/wishes", this.#address), {
      method: "POST",
      headers: this.#headers,
      body: JSON.stringify(command),
    });
    return answer.ok ? null : await answer.text();
  }

  /** Reports a rejected command locally, with a negative id that the server never assigns. */
  #refuse(command: Command, message: string): void {
    if (command.kind !== "act") {
      return;
    }
    this.#refusals += 1;
    const { atMs } = this.#time;
    const id = -this.#refusals;
    const outcome = { kind: "failed", code: "invalid_argument", message } as const;
    for (const listener of this.#listeners) {
      listener([
        { kind: "event", event: { kind: "acted", id, atMs, act: command.act } },
        { kind: "event", event: { kind: "ended", id, atMs, outcome } },
      ]);
    }
  }

  /** The server resends the whole history on each connection. */
  async #follow(onUpdates: Listener, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      for await (const updates of this.#read(signal)) {
        this.#time = updates.findLast((one) => one.kind === "time")?.time ?? this.#time;
        onUpdates(updates);
      }
      if (!signal.aborted) {
        onUpdates([{ kind: "time", time: { ...this.#time, speed: 0 } }]);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
  }

  /** Yields one list per event, until the server closes the stream. Never throws. */
  async *#read(signal: AbortSignal): AsyncGenerator<readonly Update[]> {
    try {
      const { ok, body } = await fetch(new URL("api/news", this.#address), { headers: this.#headers, signal });
      let text = "";
      for await (const part of ok && body !== null ? body.pipeThrough(new TextDecoderStream()) : []) {
        const events = (text + part).split("\n\n");
        text = events.pop() ?? "";
        yield* events.map((event) => JSON.parse(event.slice("data: ".length)) as readonly Update[]);
      }
    } catch {
      // The server has stopped, or has not started yet.
    }
  }
}

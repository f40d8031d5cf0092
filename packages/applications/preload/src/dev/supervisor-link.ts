// The hook's connection to `kvorum dev`. It opens on first use, because launchers such as npm load the preload too, and it
// keeps the process alive only while a reply is pending.
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { KvorumError } from "@kvorum/base";
import { isPermitted, realTime } from "@kvorum/runtime";
import { BACKLOG_BYTES_MAX } from "./limits.ts";
import type { BroadcastMessage, HookConfig, HookMessage, Store, SupervisorMessage } from "./protocol.ts";
import type { Recording } from "./recording.ts";

/** How long reads wait to share a socket write. Short, because the supervisor compares them with the leader on arrival. */
const BATCH_DELAY_MS = 10;
const HOST = "127.0.0.1";

export class SupervisorLink {
  onBroadcast: (message: BroadcastMessage) => void = () => {};
  onPrimaryRegion: (region: string) => void = () => {};
  readonly #config: HookConfig;
  readonly #pendingReplies: ((reply: SupervisorMessage) => void)[] = [];
  #socket: Socket | undefined;
  #unsent = "";

  constructor(config: HookConfig) {
    this.#config = config;
  }

  get isOpen(): boolean {
    return this.#socket !== undefined;
  }

  /** @throws KvorumError invalid_argument — Deno denies the connection */
  async resolveDatabase(store: Store, database: string): Promise<string> {
    return (await this.#ask<"opened">({ kind: "open", store, database })).database;
  }

  async askForRecording(): Promise<Recording> {
    return (await this.#ask<"recording">({ kind: "get_recording" })).recording;
  }

  async #ask<Kind>(message: HookMessage): Promise<Extract<SupervisorMessage, { kind: Kind }>> {
    const socket = this.open();
    if (socket === undefined) {
      throw new KvorumError(
        "invalid_argument",
        `kvorum dev cannot reach its cluster: add --allow-net=${HOST} to the deno command`,
      );
    }
    const { promise, resolve } = Promise.withResolvers<SupervisorMessage>();
    this.#pendingReplies.push(resolve);
    socket.ref().write(lineOf(message));
    return (await promise) as Extract<SupervisorMessage, { kind: Kind }>;
  }

  /**
   * Most messages are written at once, because the program may exit without another tick. The reads of a request are batched:
   * the request's own event follows them.
   */
  send(message: HookMessage): void {
    if (message.kind !== "read" || message.origin.startedAtMs === null) {
      this.#unsent += lineOf(message);
      this.#flush();
      return;
    }
    if (this.#unsent === "") {
      realTime.setTimeout(() => this.#flush(), BATCH_DELAY_MS).unref();
    }
    this.#unsent += lineOf(message);
  }

  /** Undefined when Deno denies the connection. */
  open(): Socket | undefined {
    if (this.#socket === undefined && isPermitted({ name: "net", host: `${HOST}:${this.#config.supervisorPort}` })) {
      this.#socket = this.#connect();
    }
    return this.#socket;
  }

  #flush(): void {
    const socket = this.open();
    if (this.#unsent !== "" && socket !== undefined && socket.writableLength < BACKLOG_BYTES_MAX) {
      socket.write(this.#unsent);
    }
    this.#unsent = "";
  }

  #connect(): Socket {
    const socket = connect({ host: HOST, port: this.#config.supervisorPort, noDelay: true }).unref();
    socket.write(lineOf({ kind: "hello", token: this.#config.token }));
    createInterface({ input: socket })
      .on("line", (line) => this.#receive(JSON.parse(line)))
      .on("error", () => {}); // "close" follows
    // The supervisor is gone, perhaps killed, and cannot stop this process any more.
    socket.on("close", () => realTime.setImmediate(() => process.exit(1)));
    return socket;
  }

  #receive(message: SupervisorMessage): void {
    if (message.kind === "broadcast") {
      this.onBroadcast(message);
      return;
    }
    if (message.kind === "primary_region") {
      this.onPrimaryRegion(message.region);
      return;
    }
    this.#pendingReplies.shift()?.(message);
    if (this.#pendingReplies.length === 0) {
      this.#socket?.unref();
    }
  }
}

function lineOf(message: HookMessage): string {
  return `${JSON.stringify(message)}\n`;
}

// Accepts the connections of the hooks in the application's processes, and handles their messages.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import type { HookMessage, SupervisorMessage } from "@kvorum/hook/dev-protocol";
import type { BroadcastRelay } from "./broadcast-relay.ts";
import type { Databases } from "./databases.ts";
import { DRAIN_TIMEOUT_MS } from "./limits.ts";
import { type CollectorParts, RequestCollector } from "./request-collector.ts";

export interface HookServerParts extends Omit<CollectorParts, "region"> {
  readonly databases: Databases;
  readonly relay: BroadcastRelay;
  readonly onMessage: (region: string, message: HookMessage) => void;
}

interface Peer {
  readonly region: string;
  readonly socket: Socket;
  readonly collector: RequestCollector;
}

export class HookServer implements AsyncDisposable {
  readonly #parts: HookServerParts;
  readonly #server: Server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #regionsByHello = new Map<string, string>();
  readonly #peers = new Set<Peer>();
  /** Each resolves when its connection has closed and its requests are in the profile. */
  readonly #connections = new Map<Socket, Promise<void>>();

  constructor(parts: HookServerParts) {
    this.#parts = parts;
  }

  /** @returns the port */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  createToken(region: string): string {
    const token = randomBytes(16).toString("hex");
    this.#regionsByHello.set(JSON.stringify({ kind: "hello", token } satisfies HookMessage), region);
    return token;
  }

  /** A process that is still connected exits when its connection closes. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close();
    await Promise.race([Promise.all(this.#connections.values()), delay(DRAIN_TIMEOUT_MS, undefined, { ref: false })]);
    for (const socket of this.#connections.keys()) {
      socket.destroy();
    }
    await Promise.all(this.#connections.values());
  }

  #accept(socket: Socket): void {
    let peer: Peer | undefined;
    createInterface({ input: socket })
      .on("error", () => {}) // "close" follows
      .on("line", (line) => {
        if (peer === undefined) {
          peer = this.#authenticate(socket, line);
        } else if (!socket.readableEnded) {
          // At the end of the stream readline passes on an unfinished line, as a killed process may leave one.
          this.#handle(peer, JSON.parse(line));
        }
      });
    const closed = new Promise((resolve) => socket.on("error", () => {}).once("close", resolve)).then(async () => {
      if (peer !== undefined) {
        this.#peers.delete(peer);
        await peer.collector.close();
      }
      this.#connections.delete(socket);
    });
    this.#connections.set(socket, closed);
  }

  #authenticate(socket: Socket, line: string): Peer | undefined {
    const region = this.#regionsByHello.get(line);
    if (region === undefined) {
      socket.destroy();
      return undefined;
    }
    const peer = { region, socket, collector: new RequestCollector({ ...this.#parts, region }) };
    this.#peers.add(peer);
    return peer;
  }

  #handle(peer: Peer, message: HookMessage): void {
    const { region, collector } = peer;
    const { databases, relay, onMessage } = this.#parts;
    onMessage(region, message);
    switch (message.kind) {
      case "open":
        send(peer, { kind: "opened", database: databases.nameOf(region, message.store, message.database) });
        break;
      case "read":
      case "write":
        collector.addCall(message);
        break;
      case "request":
        collector.endRequest(message);
        break;
      case "test_started":
        collector.endBackground();
        break;
      case "broadcast":
        // Within one copy Deno delivers the message itself.
        for (const target of [...this.#peers].filter((other) => other.region !== region)) {
          relay.send({ from: region, to: target.region }, () => send(target, message));
        }
        break;
      case "hello":
      case "listening":
        break;
    }
  }
}

function send({ socket }: Peer, message: SupervisorMessage): void {
  if (socket.writable) {
    socket.write(`${JSON.stringify(message)}\n`);
  }
}

// The states of a remote client. The submitter reports its work, and the router what it learns from the nodes.
//
//            no operation for SESSION_IDLE_MS           CLIENT_IDLE_MS
//   active ──────────────────────────────────▶ quiet ──────────────────▶ idle
//
// An operation makes a quiet or idle client active. An active or quiet client fails when its cluster was replaced. It becomes quiet if its
// own history returns, and otherwise idle, so that a later operation examines the nodes again. Every state can be closed.
import type { KvorumError } from "@kvorum/base";
import { CLIENT_IDLE_MS } from "../limits.ts";
import type { CancelTimer, ClientClock } from "./client-clock.ts";

export type ClientState =
  /** The client is being opened, or has sessions. They keep the process alive. */
  | { readonly status: "active" }
  /** The client has no session, but keeps its connections and measures the datacenters. The process may exit. */
  | { readonly status: "quiet" }
  /** The client has no connection and no timer, so it costs nothing and can be garbage-collected. */
  | { readonly status: "idle" }
  /** Like quiet, but every operation fails with this error. */
  | { readonly status: "failed"; readonly error: KvorumError }
  | { readonly status: "closed" };

type Listener = (state: ClientState, previous: ClientState) => void;

export class ClientLifecycle {
  readonly #clock: ClientClock;
  readonly #listeners: Listener[] = [];
  #state: ClientState = { status: "active" };
  /** Runs while the client is quiet or failed. */
  #cancelIdleTimer: CancelTimer | null = null;

  constructor(clock: ClientClock) {
    this.#clock = clock;
  }

  get state(): ClientState {
    return this.#state;
  }

  get isClosed(): boolean {
    return this.#state.status === "closed";
  }

  /** Later listeners are called first: operations end before the connections that carry them. */
  onChange(listener: Listener): void {
    this.#listeners.unshift(listener);
  }

  operationStarted(): void {
    this.#move(["quiet", "idle"], { status: "active" });
  }

  sessionsClosed(): void {
    this.#move(["active"], { status: "quiet" });
  }

  historyReplaced(error: KvorumError): void {
    this.#move(["active", "quiet"], { status: "failed", error });
  }

  historyFound(): void {
    this.#move(["failed"], { status: "quiet" });
  }

  close(): void {
    this.#move(["active", "quiet", "idle", "failed"], { status: "closed" });
  }

  /** Does nothing in a state other than those of `from`. */
  #move(from: readonly ClientState["status"][], state: ClientState): void {
    const previous = this.#state;
    if (!from.includes(previous.status)) {
      return;
    }
    this.#state = state;
    this.#cancelIdleTimer?.();
    if (state.status === "quiet" || state.status === "failed") {
      const becomeIdle = (): void => this.#move([state.status], { status: "idle" });
      this.#cancelIdleTimer = this.#clock.callAfter(CLIENT_IDLE_MS, becomeIdle, { unref: true });
    }
    for (const listener of this.#listeners) {
      listener(state, previous);
    }
  }
}

// What `kvorum dev` and the hook in an application's process exchange: JSON lines over a loopback socket.

import type { CallEvent, RequestEvent } from "@kvorum/profile";
import type { ClientAccess } from "@kvorum/protocol/client";

/** Written into the preload, because a Deno program may lack permission to read the environment. */
export interface HookConfig {
  readonly region: string;
  readonly addresses: readonly string[];
  readonly access: ClientAccess;
  readonly supervisorPort: number;
  /** Identifies this copy of the application to the supervisor. */
  readonly token: string;
  readonly preloadPath: string;
  /** For the copy's HTTP server. */
  readonly port: number;
  /** Whether `port` also replaces a port that the application names. */
  readonly overridesPort: boolean;
  readonly runsCron: boolean;
}

export type Store =
  | { readonly kind: "default" }
  | { readonly kind: "memory" }
  | { readonly kind: "path"; readonly absolutePath: string }
  | { readonly kind: "url"; readonly url: string };

export interface BroadcastMessage {
  readonly kind: "broadcast";
  readonly channel: string;
  /** A V8 value. */
  readonly base64: string;
}

export type HookMessage =
  /** The first message of a connection. */
  | { readonly kind: "hello"; readonly token: string }
  /** Answered by `opened`, in order. `database` is the option of kvorum's own openKv(). */
  | { readonly kind: "open"; readonly store: Store; readonly database: string }
  | { readonly kind: "listening"; readonly url: string }
  /** Separates the calls of two tests. */
  | { readonly kind: "test_started" }
  | BroadcastMessage
  | CallEvent
  | RequestEvent;

export type SupervisorMessage = { readonly kind: "opened"; readonly database: string } | BroadcastMessage;

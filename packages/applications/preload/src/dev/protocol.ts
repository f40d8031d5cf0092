// What `kvorum dev` and the hook in an application's process exchange: JSON lines over a loopback socket.

import type { Store } from "@kvorum/host/open-kv";
import type { CallEvent, Origin, RequestEvent } from "@kvorum/profile";
import type { ClientAccess } from "@kvorum/protocol/client";
import type { Recording, SavedChange, SavedFetch, SavedHttp } from "./recording.ts";

/** Written into the preload, because a Deno program may lack permission to read the environment. */
export interface HookConfig {
  readonly region: string;
  readonly supervisorPort: number;
  /** Identifies this copy of the application to the supervisor. */
  readonly token: string;
  readonly preloadPath: string;
  /** For the copy's HTTP server. */
  readonly port: number;
  /** Whether `port` also replaces a port that the application names. */
  readonly overridesPort: boolean;
  /** Ports that the copies are given. The first copy alone may use other ports as they are named. */
  readonly copyPorts: readonly number[];
  /** Whether `port` is reserved for a frontend's development server, which runs beside another server. */
  readonly hasSeparateFrontend: boolean;
  /** A file of PortTable, which the supervisor keeps current. */
  readonly portTablePath: string;
  readonly runsCron: boolean;
}

export interface DevHookConfig extends HookConfig {
  readonly addresses: readonly string[];
  readonly access: ClientAccess;
  readonly isRecording: boolean;
  /** Until the supervisor announces another. */
  readonly primaryRegion: string;
}

/** The port that a copy's server got, by the port that it named; 0: only other copies have started it so far. */
export type PortTable = Readonly<Record<number, number>>;

/** Development servers that the browser is meant to open, and that forward to an API. */
export const FRONTEND_TOOLS = "vite|astro|next|nuxt|nuxi|webpack|webpack-dev-server|react-scripts|ng|parcel";

/** Symbol.for() of this is a global with the `hostname` and `port` of a rewritten `deno serve`. */
export const SERVE_ADDRESS = "kvorum.serveAddress";

export interface ListeningMessage {
  readonly kind: "listening";
  readonly url: string;
  readonly port: number;
  /** Null: the application named none. */
  readonly namedPort: number | null;
  /** False for an API behind a separate frontend. */
  readonly isForBrowser: boolean;
}

export type { Store };

export interface BroadcastMessage {
  readonly kind: "broadcast";
  readonly channel: string;
  /** A V8 value. */
  readonly base64: string;
}

export type RecordingMessage =
  /** Precedes the end of its request. */
  | { readonly kind: "saved_http"; readonly origin: Origin; readonly http: SavedHttp }
  | { readonly kind: "saved_changes"; readonly changes: readonly SavedChange[] }
  /** Outside any request. */
  | { readonly kind: "saved_fetch"; readonly fetch: SavedFetch };

export type HookMessage =
  /** The first message of a connection. */
  | { readonly kind: "hello"; readonly token: string }
  /** Answered by `opened`, in order. `database` is the option of kvorum's own openKv(). */
  | { readonly kind: "open"; readonly store: Store; readonly database: string }
  | ListeningMessage
  /** Separates the calls of two tests. */
  | { readonly kind: "test_started" }
  /** In a replay. Answered by `recording`, in order. */
  | { readonly kind: "get_recording" }
  /** From the search in that program's thread. */
  | { readonly kind: "races"; readonly program: string; readonly message: unknown }
  | RecordingMessage
  | BroadcastMessage
  | CallEvent
  | RequestEvent;

export type SupervisorMessage =
  | { readonly kind: "opened"; readonly database: string }
  | { readonly kind: "recording"; readonly recording: Recording }
  | { readonly kind: "primary_region"; readonly region: string }
  | BroadcastMessage;

/** NODE_OPTIONS has the same quoting as JSON for spaces, quotes and backslashes. */
export function nodeOptionsOf(preloadPath: string): string {
  return `--require ${JSON.stringify(preloadPath)}`;
}

/** Makes a shell command add to NODE_OPTIONS where it would replace them. */
export function keepingNodeOptions(command: string): string {
  return command.replace(
    /(?<=^|[\s;&|(])NODE_OPTIONS=(?!\S*\$\{?NODE_OPTIONS)/g,
    () => 'NODE_OPTIONS="$NODE_OPTIONS "',
  );
}

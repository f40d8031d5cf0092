// Tracing as the rest of a node sees it: wrappers around the replica, which knows nothing of it.
import type { DatacenterId } from "@kvorum/base";
import type { Gateway } from "@kvorum/kv";
import type { PeerTransport, ReplicaObserver } from "@kvorum/replica";
import { isNote, type NodeIdentity } from "@kvorum/transport";
import type { Logger } from "pino";

export interface Tracing extends Pick<ReplicaObserver, "entryStep" | "event">, AsyncDisposable {
  /** For the replica, in place of the one that was given. */
  readonly transport: PeerTransport;
  around(gateway: Gateway): Gateway;
}

export interface TracingParts {
  readonly identity: NodeIdentity;
  readonly transport: PeerTransport;
  /** All datacenters, as of now. */
  readonly members: () => readonly { readonly datacenter: DatacenterId }[];
  readonly logger: Logger;
}

/** Other nodes may still trace, and their notes must not reach the replica. */
export function noTracing(transport: PeerTransport): Tracing {
  return {
    transport: {
      send: (to, message) => transport.send(to, message),
      onMessage: (handler) =>
        transport.onMessage((from, message) => {
          if (!isNote(message)) {
            handler(from, message);
          }
        }),
    },
    around: (gateway) => gateway,
    entryStep: () => {},
    event: () => {},
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

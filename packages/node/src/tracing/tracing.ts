// The tracing interface for the rest of a node: wrappers around the replica, which is unaware of tracing.
import type { DatacenterId } from "@kvorum/base";
import type { Gateway } from "@kvorum/kv";
import type { PeerTransport, ReplicaObserver } from "@kvorum/replica";
import { isNote, type NodeIdentity } from "@kvorum/transport";
import type { Logger } from "pino";

export interface Tracing extends Pick<ReplicaObserver, "entryStep" | "event">, AsyncDisposable {
  /** The wrapped transport, to be passed to the replica. */
  readonly transport: PeerTransport;
  around(gateway: Gateway): Gateway;
}

export interface TracingParts {
  readonly identity: NodeIdentity;
  readonly transport: PeerTransport;
  /** The current datacenters. */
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

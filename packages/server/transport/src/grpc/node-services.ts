// The handlers that a node provides to the server, in domain types.
import type { DatacenterId, Region } from "@kvorum/base";
import type { Gateway } from "@kvorum/kv";
import type { AdminHandlers, ClusterView } from "@kvorum/protocol";
import type { PeerInbox } from "./peer-transport.ts";

export interface NodeIdentity {
  readonly cluster: string;
  readonly datacenter: DatacenterId;
  readonly region: Region;
}

export interface NodeServices {
  readonly gateway: Gateway;
  /** This node's current view of the cluster, for a client that dialed `authority` (host:port). */
  readonly discover: (authority?: string) => ClusterView;
  /** For Ping. A node that is catching up accepts operations too, and forwards them. */
  readonly acceptsOperations: () => boolean;
  /** Whether a load balancer should route clients to this node, for the health service. */
  readonly isReady: () => boolean;
  readonly admin: AdminHandlers;
  readonly peerInbox: PeerInbox;
}

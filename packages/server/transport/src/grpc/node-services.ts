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
  /** This node's current view of the cluster. */
  readonly discover: () => ClusterView;
  /** Whether the node is accepting operations. */
  readonly isReady: () => boolean;
  readonly admin: AdminHandlers;
  readonly peerInbox: PeerInbox;
}

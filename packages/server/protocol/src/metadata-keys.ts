// The gRPC metadata keys that kvorum uses.

/** The client's claimed region (kv.proto). Absent: local to the datacenter that it calls. */
export const CLIENT_REGION_KEY = "kvorum-client-region";

/** The history that the client has used (kv.proto). Absent: any. */
export const CLIENT_HISTORY_KEY = "kvorum-client-history";

/** If present, the client answers pings on its Session stream (kv.proto). Earlier releases would reject their frames. */
export const SESSION_PINGS_KEY = "kvorum-session-pings";

/** If present, the client sends a receipt for the messages that it has taken, when a node asks for one (kv.proto). It also decodes their attempts. */
export const SESSION_RECEIPTS_KEY = "kvorum-session-receipts";

/** The datacenter and cluster that open a Replication lane (replication.proto). */
export const DATACENTER_KEY = "kvorum-datacenter";
export const CLUSTER_KEY = "kvorum-cluster";

/** "Bearer TOKEN", as in HTTP. */
export const AUTHORIZATION_KEY = "authorization";

/** Trailers of a failed call: the KvorumError's code, and its details as JSON. */
export const CODE_KEY = "kvorum-code";
export const DETAILS_KEY = "kvorum-details";

// Call metadata that kvorum gives a meaning to.

/** The region that a client claims to be in (kv.proto). Absent: it stands beside the datacenter that it calls. */
export const CLIENT_REGION_KEY = "kvorum-client-region";

/** Who opens a lane of Replication, and of which cluster (replication.proto). */
export const DATACENTER_KEY = "kvorum-datacenter";
export const CLUSTER_KEY = "kvorum-cluster";
/** Either end of a lane says by its presence that it takes frames in parts. Earlier releases want them whole. */
export const FRAME_PARTS_KEY = "kvorum-frame-parts";

/** "Bearer TOKEN", as in HTTP. */
export const AUTHORIZATION_KEY = "authorization";

/** Trailers of a failed call: the KvorumError's code, and its details as JSON. */
export const CODE_KEY = "kvorum-code";
export const DETAILS_KEY = "kvorum-details";

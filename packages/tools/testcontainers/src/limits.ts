// Timeouts, retry limits and the image's ports.

/** The image's gRPC port. */
export const GRPC_PORT = 7400;

/** The image's HTTP port. */
export const HTTP_PORT = 8400;

/** A datacenter serves a second after its container has started; seven at once on two busy cores take ten. */
export const CONTAINER_START_TIMEOUT_MS = 60_000;

/** From the last container's start until there is a leader and every datacenter has applied a first write. */
export const CLUSTER_READY_TIMEOUT_MS = 60_000;

/** Interval between polls. */
export const POLL_INTERVAL_MS = 50;

/** A datacenter that does not respond within this time is reported without a status. */
export const STATUS_TIMEOUT_MS = 1_000;

/** An election takes less than 5 s while a majority of voters is up; the rest is for a busy machine. */
export const LEADER_TIMEOUT_MS = 15_000;

/** Another process may take a free port before the engine binds it. */
export const PORT_ATTEMPTS = 3;

/** Removal is retried until nothing is left: resources that are still being created appear late. */
export const REMOVE_ATTEMPTS = 20;

/** Size of a generated access token: 128 bits. */
export const ACCESS_TOKEN_BYTES = 16;

export {
  CLIENT_IDLE_MS,
  COMMITS_IN_FLIGHT_BYTES_MIN,
  COMMITS_QUEUED_BYTES_MAX,
  OPERATIONS_IN_FLIGHT_MAX,
  RETRY_PAUSE_MS_MAX,
  RETRY_PAUSE_MS_MIN,
  SESSION_IDLE_MS,
} from "../limits.ts";
export type { ClientClock } from "./client-clock.ts";
export { SYSTEM_CLOCK } from "./client-clock.ts";
export { CommitSequence } from "./commit-sequence.ts";
export type { Reach } from "./datacenter-health.ts";
export { pause } from "./polling.ts";
export { RemoteSubmitter } from "./remote-submitter.ts";
export { DatacenterRouter } from "./router.ts";

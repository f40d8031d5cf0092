export type { ClientClock } from "./client-clock.ts";
export { SYSTEM_CLOCK } from "./client-clock.ts";
export { pause } from "./polling.ts";
export type { Reach } from "./remote-datacenter.ts";
export { RemoteSubmitter } from "./remote-submitter.ts";
export { DatacenterRouter } from "./router.ts";

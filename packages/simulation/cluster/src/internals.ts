// What @kvorum/testing needs besides the cluster, to give a test its own view of time and to jump over idle time.

export type { ClusterTime } from "./simulated/cluster-time.ts";
export { observe, statusesOf } from "./simulated/datacenter-status.ts";
export { BOOT_BEFORE_START_MS, EVENTS_PER_YIELD_MAX, LOOK_INTERVAL_MS } from "./simulated/limits.ts";
export type { SimClientOptions } from "./simulated/sim-client.ts";
export { conditionNotMet } from "./simulated/sim-cluster.ts";
export { slowDisksOf } from "./simulated/sim-datacenter.ts";
export { createSimLmdbDisk } from "./simulated/sim-lmdb-disk.ts";
export { Sleepers } from "./simulated/sleepers.ts";
export { reactions } from "./simulated/virtual-time.ts";
export type { ScheduledEvent } from "./timeline/event-heap.ts";
export { EventHeap } from "./timeline/event-heap.ts";
export { VirtualClock } from "./timeline/virtual-clock.ts";

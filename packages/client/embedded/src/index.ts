export { ERROR_CODES, type ErrorCode, type ErrorCodeInfo, KvorumError } from "@kvorum/base";
export type { KvTarget, OpenKvOptions } from "@kvorum/sdk";
export type {
  ClientOptions,
  DatacenterStatus,
  EmulatedCluster,
  LinkDirection,
  ObservedDatacenter,
} from "@kvorum/sim-cluster";
export { type CreateClusterOptions, createCluster } from "@kvorum/sim-cluster";
export {
  installRoutedOpenKv,
  type OpenKvRouting,
  type RouteOpenKvOptions,
  routeOpenKv,
} from "@kvorum/sim-cluster/routing";
export { inspectFolderQueue } from "./inspect-folder-queue.ts";
export { openFolderReplica, openFolderStore, openMemoryStore, readFolderState } from "./local-store.ts";
export { openDenoPath } from "./open-deno-path.ts";
export { openKv } from "./open-kv.ts";
export { STORE_CONFIGURATION, STORE_IDENTITY } from "./store/local-replica.ts";
export { storeFolderOf } from "./store/store-path.ts";

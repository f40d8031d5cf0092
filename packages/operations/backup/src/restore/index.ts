// A separate entry point, because it loads the storage engine.
export { openArchivePoint } from "./archive-point.ts";
export { beginStoreEpoch } from "./begin-store-epoch.ts";
export { openSource } from "./open-source.ts";
export {
  type PreparedCluster,
  prepareRestoredCluster,
  prepareRestoredStore,
  type Restored,
} from "./prepare-restored-cluster.ts";

// An entry point of its own, since the playground runs the rest of this package in a browser.
export { type ExistingClusterRun, explainRefusal, runOnExistingCluster } from "./run-on-existing-cluster.ts";
export { leaseDatabaseOf, TemporaryDatabases } from "./temporary-databases.ts";

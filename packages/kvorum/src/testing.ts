// kvorum/testing: a whole emulated cluster inside a test.

export {
  type ClientOptions,
  type CreateClusterOptions,
  createCluster,
  type DatacenterStatus,
  type EmulatedCluster,
  type LinkDirection,
  type ObservedDatacenter,
  type OpenKvRouting,
  type RouteOpenKvOptions,
  routeOpenKv,
} from "@kvorum/embedded";

// Discovery: a node's view of its cluster as a DiscoverResponse.
import type { ClusterView } from "./connections.ts";
import type { DiscoverResponse } from "./gen/kvorum/v1/DiscoverResponse.ts";

export function clusterViewToMessage(view: ClusterView): DiscoverResponse {
  return {
    cluster: view.cluster,
    primaryRegion: view.primaryRegion,
    leader: view.leader ?? "",
    datacenters: view.datacenters.map(({ datacenter, region, grpc, http, voter }) => ({
      datacenter,
      region,
      grpcAddress: grpc,
      httpAddress: http,
      voter,
    })),
    answeredBy: view.answeredBy,
  };
}

// The media type with which kvorum's client and a node use the KV Connect metadata exchange to resolve a database URL
// to the cluster's gRPC ports.
export const DISCOVERY_MEDIA_TYPE = "application/vnd.kvorum.directions+json";

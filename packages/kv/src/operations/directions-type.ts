// What kvorum's client asks for, and a node answers with, where KV Connect exchanges metadata: the way from a database's URL to the
// gRPC ports of its cluster.
export const DIRECTIONS_TYPE = "application/vnd.kvorum.directions+json";

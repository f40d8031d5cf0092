import { expect, test } from "vitest";
import { type NodeConfig, readConfig } from "./config.ts";
import { advertisedTo } from "./published-ports.ts";

function configWith(publishedPorts: string): NodeConfig {
  return readConfig([], {
    KVORUM_CLUSTER: "c",
    KVORUM_TOPOLOGY: "{ name: t, primaryRegion: eastus, regions: [{ region: eastus, datacenters: [a, b, c] }] }",
    KVORUM_DATACENTER: "a",
    KVORUM_DATA_DIRECTORY: "unused",
    KVORUM_GRPC_PORT: "7400",
    KVORUM_HTTP_PORT: "8400",
    KVORUM_PUBLISHED_PORTS: publishedPorts,
  });
}

test.for([
  ["grpcPort", "127.0.0.1:7410", "127.0.0.1:7411 http://127.0.0.1:8411"],
  ["grpcPort", "[::1]:7410", "[::1]:7411 http://[::1]:8411"],
  ["httpPort", "http://localhost:8410", "localhost:7411 http://localhost:8411"],
  ["grpcPort", "a:7400", "b:7400 http://b:8400"],
  ["grpcPort", "127.0.0.1:7400", "b:7400 http://b:8400"],
  ["grpcPort", "127.0.0.1:17410", "b:7400 http://b:8400"],
  ["grpcPort", "127.0.0.1:8410", "b:7400 http://b:8400"],
  ["httpPort", "http://", "b:7400 http://b:8400"],
] as const)("published ports: a client that dials the %s as %s is given %s", ([listener, authority, expected]) => {
  const config = configWith("a=7410/8410, b=7411/8411");
  const [, ...others] = advertisedTo({ listener, authority }, config.peers, config);
  expect(others.map(({ grpc, http }) => `${grpc} ${http}`)).toEqual([expected, "c:7400 http://c:8400"]);
});

test.for(["a", "a=7410", "a=0/8410", "a=7410/70000"])("published ports: %s is refused", (text) => {
  expect(() => configWith(text)).toThrow(/KVORUM_PUBLISHED_PORTS.*expected DATACENTER=GRPC_PORT\/HTTP_PORT/);
});

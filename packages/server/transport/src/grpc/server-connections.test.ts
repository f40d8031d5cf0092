import { once } from "node:events";
import { connect } from "node:http2";
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { CONNECTION_WINDOW_BYTES, STREAM_WINDOW_BYTES } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { createFakeServices, NO_WAN } from "../testing/fake-services.ts";
import { startGrpcServer } from "./grpc-server.ts";

test("server connections: the flow-control window covers the longest link's bandwidth-delay product", async () => {
  const server = await startGrpcServer({
    host: "127.0.0.1",
    port: 0,
    identity: { cluster: "test", datacenter: parseDatacenterId("dc-a"), region: parseRegion("here") },
    services: createFakeServices({}),
    emulatedWan: NO_WAN,
  });
  const session = connect(`http://127.0.0.1:${server.port}`);
  await once(session, "remoteSettings");
  await new Promise((resolve) => session.ping(resolve)); // acknowledged after the server's initial frames
  const { initialWindowSize } = session.remoteSettings;
  const { remoteWindowSize } = session.state;
  session.destroy();
  await server.stop(0);
  expect({ initialWindowSize, remoteWindowSize }).toEqual({
    initialWindowSize: STREAM_WINDOW_BYTES,
    remoteWindowSize: CONNECTION_WINDOW_BYTES,
  });
});

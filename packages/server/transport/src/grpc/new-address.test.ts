// A node restarts with a new address for its host name, as containers do, while the old address is a black hole.
import dns from "node:dns";
import { once } from "node:events";
import { createServer, type LookupFunction } from "node:net";
import { createInstantMs, parseDatacenterId, parseRegion } from "@kvorum/base";
import { connectKv } from "@kvorum/protocol";
import { expect, test, vi } from "vitest";
import { DIAL_TIMEOUT_ALIVE_MS, REDIAL_MS_MIN } from "../limits.ts";
import { createFakeServices, NO_WAN } from "../testing/fake-services.ts";
import { startGrpcServer } from "./grpc-server.ts";
import { PeerConnection } from "./peer-connection.ts";

const DATACENTER = parseDatacenterId("dc-a");

/** Accepts connections and never responds. */
async function openVoid() {
  const server = createServer();
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  return { server, port: typeof address === "object" ? (address?.port ?? 0) : 0 };
}

test("new address: a client resolves the name again when the old address does not respond", async ({ skip }) => {
  const probe = createServer().listen(0, "127.0.0.2");
  await once(probe, "listening").catch(() => skip("127.0.0.2 is not a loopback address here, as on macOS"));
  probe.close();
  const { server: old, port } = await openVoid();
  let address = "127.0.0.1";
  const resolve: LookupFunction = (_name, _options, callback) =>
    process.nextTick(callback, null, [{ address, family: 4 }]);
  const lookup = vi.spyOn(dns, "lookup").mockImplementation(resolve as never);
  const connection = connectKv({ address: `node.test:${port}`, clientRegion: null });
  const dialed = once(old, "connection");
  await expect(connection.ping(200)).rejects.toThrow(expect.objectContaining({ code: "deadline_exceeded" }));
  await dialed;
  address = "127.0.0.2";
  const identity = { cluster: "test", datacenter: DATACENTER, region: parseRegion("here") };
  const services = createFakeServices({});
  const server = await startGrpcServer({ host: "127.0.0.2", port, identity, services, emulatedWan: NO_WAN });
  expect(await connection.ping(10_000)).toMatchObject({ datacenter: DATACENTER });
  connection.close();
  lookup.mockRestore();
  old.close();
  await server.stop(0);
});

test("new address: a peer that dials in is redialed promptly if the pending dial is unanswered", async () => {
  const { server: old, port } = await openVoid();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const connection = new PeerConnection({
    cluster: "test",
    local: DATACENTER,
    address: `127.0.0.1:${port}`,
    nowMs: () => createInstantMs(0),
    history: () => null,
    access: () => ({}),
    onRefused: () => undefined,
    onUnreached: () => {},
    onDrop: () => expect.unreachable(),
    openReceiver: () => ({ receive: () => expect.unreachable() }),
  });
  connection.send("forward", { kind: "ping", pingId: 1 });
  await once(old, "connection");
  connection.hurry();
  const dialedAgain = once(old, "connection");
  vi.advanceTimersByTime(DIAL_TIMEOUT_ALIVE_MS + REDIAL_MS_MIN);
  await dialedAgain;
  connection.close();
  vi.useRealTimers();
  old.close();
});

// Runs the contract tests on the gRPC peer transport over loopback sockets, plus gRPC-specific tests.
import { EventEmitter } from "node:events";
import { createServer, type Server } from "node:net";
import { setImmediate } from "node:timers/promises";
import { Metadata } from "@grpc/grpc-js";
import { createInstantMs, type DatacenterId, mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import { type PeerMessage, PROTOCOL_VERSION } from "@kvorum/replica";
import { expect, test, vi } from "vitest";
import { CLOCK_POLL_INTERVAL_MS } from "../limits.ts";
import { monotonicNowMs } from "../monotonic-clock.ts";
import { PeerFrameWriter } from "../peer-codec/peer-frame.ts";
import { createFakeServices, NO_PEER_WAN, NO_WAN } from "../testing/fake-services.ts";
import { A, B, C, Inbox, type PeerWorld, testPeerTransport } from "../testing/peer-transport-contract.ts";
import { type GrpcServer, startGrpcServer } from "./grpc-server.ts";
import { clockOriginMs, clockShiftMs, setClockOrigin } from "./peer-clock.ts";
import { type AcceptedLane, GrpcPeerTransport } from "./peer-transport.ts";

const CLUSTER = "test";
const UPGRADE_STEP = /before 0\.12\.0; stop every node, upgrade them all, and start them/;

interface RunningProcess {
  readonly server: GrpcServer;
  readonly transport: GrpcPeerTransport;
}

/** Each datacenter reserves its port once, so that a restarted process keeps its address. */
async function reservePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const port = portOf(server);
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Of a peer that speaks this protocol version. The first version sends none. */
function metadataOf(version: number): Metadata {
  return Metadata.fromHttp2Headers(version === 1 ? {} : { "kvorum-peer-protocol": String(version) });
}

function portOf(server: Server): number {
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

interface GrpcWorld extends PeerWorld {
  start(id: DatacenterId, reply?: (from: DatacenterId, message: PeerMessage) => void): Promise<GrpcPeerTransport>;
  addressOf(id: DatacenterId): Promise<string>;
}

function createGrpcWorld(): GrpcWorld {
  const cuts = new Set<string>();
  const inboxes = new Map<DatacenterId, Inbox>([A, B, C].map((id) => [id, new Inbox()]));
  const running = new Map<DatacenterId, RunningProcess>();
  const inboxOf = (id: DatacenterId): Inbox => mustExist(inboxes.get(id), `the inbox of ${id}`);
  const ports = new Map<DatacenterId, Promise<number>>([A, B, C].map((id) => [id, reservePort()]));
  const addressOf = async (id: DatacenterId): Promise<string> => `127.0.0.1:${await ports.get(id)}`;
  const stop = async (id: DatacenterId): Promise<void> => {
    const process = running.get(id);
    running.delete(id);
    process?.transport.close();
    await process?.server.stop(0);
  };
  return {
    start: async (id, reply) => {
      const others = [A, B, C].filter((other) => other !== id);
      const transport = new GrpcPeerTransport({
        cluster: CLUSTER,
        local: id,
        peers: await Promise.all(others.map(async (other) => ({ datacenter: other, address: await addressOf(other) }))),
        emulatedWan: {
          ...NO_PEER_WAN,
          receive: ({ from, deliver }) => (cuts.has(`${from} ${id}`) ? undefined : deliver()),
          isCut: (to) => cuts.has(`${id} ${to}`),
        },
        nowMs: monotonicNowMs,
      });
      transport.onMessage(inboxOf(id).handler(reply));
      const server = await startGrpcServer({
        host: "127.0.0.1",
        port: (await ports.get(id)) ?? 0,
        identity: { cluster: CLUSTER, datacenter: id, region: parseRegion("here") },
        services: createFakeServices({ peerInbox: transport }),
        emulatedWan: NO_WAN,
      });
      running.set(id, { server, transport });
      return transport;
    },
    stop,
    addressOf,
    received: (id) => inboxOf(id).messages,
    parts: (id) => inboxOf(id).parts,
    cut: (from, to) => void cuts.add(`${from} ${to}`),
    heal: (from, to) => void cuts.delete(`${from} ${to}`),
    step: setImmediate,
    [Symbol.asyncDispose]: async () => {
      await Promise.all([A, B, C].map(stop));
    },
  };
}

testPeerTransport("gRPC peer transport", createGrpcWorld);

test("gRPC peer transport: the queue for a peer that accepts but never responds is bounded, and the excess is dropped", async () => {
  const silent = createServer();
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const transport = new GrpcPeerTransport({
    cluster: CLUSTER,
    local: A,
    peers: [{ datacenter: B, address: `127.0.0.1:${portOf(silent)}` }],
    emulatedWan: NO_PEER_WAN,
    nowMs: () => createInstantMs(0),
  });
  const value = { encoding: "bytes", data: new Uint8Array(1024 * 1024) } as const;
  const message: PeerMessage = {
    kind: "forward_request",
    requestId: 1,
    clientRegion: parseRegion("here"),
    operation: {
      kind: "commit",
      timeoutMs: 1,
      write: { commitId: null, checks: [], mutations: [{ kind: "set", key: new Uint8Array([1]), value }] },
    },
  };
  for (let i = 0; i < 100; i++) {
    transport.send(B, message);
  }
  expect(transport.dropped.messages).toBeGreaterThanOrEqual(30);
  expect(transport.dropped.messages).toBeLessThan(100);
  transport.close();
  silent.close();
});

test("gRPC peer transport: a caller that is from another cluster or is not a peer is rejected", () => {
  const transport = new GrpcPeerTransport({
    cluster: CLUSTER,
    local: A,
    peers: [{ datacenter: B, address: "127.0.0.1:1" }],
    emulatedWan: NO_PEER_WAN,
    nowMs: () => createInstantMs(0),
  });
  for (const caller of [
    { cluster: "other", datacenter: "dc-b" },
    { cluster: CLUSTER, datacenter: parseDatacenterId("dc-z") },
  ]) {
    expect(() => transport.accept(caller, "raft", { metadata: metadataOf(PROTOCOL_VERSION) } as never)).toThrow(
      expect.objectContaining({ code: "data_mismatch", message: expect.stringContaining("whose peers are") }),
    );
  }
  transport.close();
});

test("gRPC peer transport: a caller before 0.12.0 is refused with the upgrade step, and one of 0.12.0 is accepted", async () => {
  await using world = createGrpcWorld();
  const transport = await world.start(B);
  const open = (version: number): void => {
    const call = Object.assign(new EventEmitter(), {
      metadata: metadataOf(version),
      sendMetadata: vi.fn(),
      end: vi.fn(),
    });
    transport.accept({ cluster: CLUSTER, datacenter: A }, "raft", call as unknown as AcceptedLane);
  };
  for (const version of [1, 7]) {
    expect(() => open(version)).toThrow(UPGRADE_STEP);
  }
  expect(transport.findVersion(A)).toBeUndefined();
  open(8);
  expect(transport.findVersion(A)).toBe(8);
});

test("gRPC peer transport: a dialed peer before 0.12.0 gets no message, and is reported with the upgrade step", async () => {
  await using world = createGrpcWorld();
  const old = await world.start(B);
  const accept = old.accept.bind(old);
  vi.spyOn(old, "accept").mockImplementation((caller, lane, call) => {
    call.sendMetadata(metadataOf(7));
    accept(caller, lane, call);
  });
  const unreached = Promise.withResolvers<string>();
  const transport = new GrpcPeerTransport({
    cluster: CLUSTER,
    local: A,
    peers: [{ datacenter: B, address: await world.addressOf(B) }],
    emulatedWan: NO_PEER_WAN,
    nowMs: monotonicNowMs,
    onUnreached: (_, reason) => unreached.resolve(reason),
  });
  transport.send(B, { kind: "ping", pingId: 1 });
  const reason = await unreached.promise;
  transport.close();
  expect(reason).toMatch(UPGRADE_STEP);
  expect(world.received(B)).toEqual([]);
});

test("gRPC peer transport: an added peer can exchange messages, and a removed one cannot", async () => {
  await using world = createGrpcWorld();
  const a = await world.start(A);
  const b: GrpcPeerTransport = await world.start(B, (from, message) => {
    if (message.kind === "ping") {
      b.send(from, { kind: "pong", pingId: message.pingId });
    }
  });
  a.removePeer(B);
  expect(() =>
    a.accept({ cluster: CLUSTER, datacenter: B }, "forward", { metadata: metadataOf(PROTOCOL_VERSION) } as never),
  ).toThrow(/whose peers are dc-c/);
  a.send(B, { kind: "ping", pingId: 1 });
  const address = await world.addressOf(B);
  a.addPeer({ datacenter: B, address });
  a.addPeer({ datacenter: B, address });
  a.send(B, { kind: "ping", pingId: 2 });
  while (world.received(A).length === 0) {
    await setImmediate();
  }
  expect(world.received(A)).toEqual([{ from: B, message: { kind: "pong", pingId: 2 } }]);
});

test("gRPC peer transport: after a wall-clock step, lanes to other machines reopen with the new origin", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const wallNowMs = Date.now;
  await using world = createGrpcWorld();
  const [a, b] = [await world.start(A), await world.start(B)];
  // To A, B is a machine that started an hour later.
  const acceptAtA = a.accept.bind(a);
  vi.spyOn(a, "accept").mockImplementation((caller, lane, call) => {
    setClockOrigin(call.metadata, clockOriginMs() + 3_600_000);
    acceptAtA(caller, lane, call);
  });
  const acceptAtB = vi.spyOn(b, "accept");
  const errorAtBMs = (): number => clockShiftMs(mustExist(acceptAtB.mock.lastCall, "a lane")[2].metadata);
  a.send(B, { kind: "ping", pingId: 1 });
  b.send(A, { kind: "ping", pingId: 1 });
  while (world.received(A).length === 0 || world.received(B).length === 0) {
    await setImmediate();
  }
  vi.spyOn(Date, "now").mockImplementation(() => wallNowMs() + 60_000);
  expect(errorAtBMs()).toBeCloseTo(-60_000, -3);
  vi.advanceTimersByTime(CLOCK_POLL_INTERVAL_MS);
  const lanesBefore = acceptAtB.mock.calls.length;
  while (acceptAtB.mock.calls.length === lanesBefore) {
    a.send(B, { kind: "ping", pingId: 2 });
    await setImmediate();
  }
  expect(errorAtBMs()).toBeCloseTo(0, -3);
});

test("gRPC peer transport: a stream delivers nothing once the peer has opened another on its lane", async () => {
  await using world = createGrpcWorld();
  const transport = await world.start(B);
  const open = () => {
    const call = Object.assign(new EventEmitter(), {
      metadata: metadataOf(PROTOCOL_VERSION),
      sendMetadata: vi.fn(),
      end: vi.fn(),
    });
    transport.accept({ cluster: CLUSTER, datacenter: A }, "forward", call as unknown as AcceptedLane);
    return (pingId: number) => {
      const frame = new PeerFrameWriter();
      frame.add({ kind: "ping", pingId });
      call.emit("data", { packed: frame.take(), sentAtMs: 0, unfinished: false });
    };
  };
  const pingEarlier = open();
  pingEarlier(1);
  open()(3);
  pingEarlier(2);
  expect(world.received(B)).toMatchObject([{ message: { pingId: 1 } }, { message: { pingId: 3 } }]);
});

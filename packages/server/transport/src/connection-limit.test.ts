import { Socket } from "node:net";
import { expect, test } from "vitest";
import { ConnectionLimit, remoteKeyOf } from "./connection-limit.ts";

function connect(limit: ConnectionLimit, remotePort: number, caller?: "client" | "peer"): Socket {
  const socket = Object.defineProperty(new Socket(), "remotePort", { value: remotePort });
  limit.add(socket);
  if (caller !== undefined) {
    limit.keep(remoteKeyOf(socket), caller);
  }
  return socket;
}

test("ConnectionLimit: idle connections are evicted oldest first, and authorized ones never", () => {
  const limit = new ConnectionLimit(3);
  const sockets = [connect(limit, 1, "client"), ...[2, 3, 4, 5].map((port) => connect(limit, port))];
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true, true, false, false]);
  expect(limit).toMatchObject({ size: 3, evictions: 2, isReached: true });
});

test("ConnectionLimit: a peer gets a slot when all client slots are taken", () => {
  const limit = new ConnectionLimit(20);
  const connectClients = (from: number) => Array.from({ length: 30 }, (_, i) => connect(limit, from + i, "client"));
  const [first] = connectClients(100);
  const peer = connect(limit, 1, "peer");
  connectClients(200);
  expect([first?.destroyed, peer.destroyed, limit.size]).toEqual([false, false, 20]);
});

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { ClientConnections } from "./client-connections.ts";
import { onConnection } from "./server-connections.ts";
import { type ConnectionPorts, lostIn } from "./unacknowledged.ts";

/** The first bytes that an HTTP/2 client sends: its preface and an empty SETTINGS frame. */
const GREETING = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** A client with a blocked event loop: it connects, then neither reads nor responds. */
async function connectComputing(port: number): Promise<Socket> {
  const socket = connect(port, "127.0.0.1");
  onTestFinished(() => void socket.destroy());
  socket.write(GREETING);
  await once(socket, "readable");
  return socket;
}

async function serve(find: (connections: readonly ConnectionPorts[]) => Promise<readonly ConnectionPorts[]>) {
  const server = new Server();
  const connections = new ClientConnections(find);
  const port = await new Promise<number>((resolve) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_error, bound) => {
      onConnection(server, (session) => connections.follow(session));
      resolve(bound);
    });
  });
  onTestFinished(() => {
    connections.close();
    server.forceShutdown();
  });
  return { connections, port };
}

test("client connections: one that ignores pings stays open while its host is reachable", async () => {
  const asked: ConnectionPorts[] = [];
  let lost = false;
  const { connections, port } = await serve(async (silent) => {
    asked.push(...silent);
    return lost ? silent : [];
  });
  const socket = await connectComputing(port);
  for (let looks = 0; looks < 3; looks++) {
    await connections.look();
  }
  const ports = { localPort: port, remotePort: socket.localPort };
  expect(asked).toEqual([ports, ports]);
  expect(socket.readableEnded).toBe(false);
  lost = true;
  const closed = once(socket.resume(), "close");
  await connections.look();
  await closed;
});

test("unacknowledged: finds connections with repeated retransmissions in the kernel's table", () => {
  const table = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:1E61 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 17414 1 0000000029c115eb 100 0 0 10 0
   1: 0100007F:1E61 0100007F:ABE6 01 00000011:00000000 01:000001DA 00000001     0        0 17419 2 0000000083c00698 20 0 0 10 -1
   2: 0100090A:1E61 0200090A:EBB2 01 00000022:00000000 01:000001DA 00000006     0        0 17420 2 0000000083c00699 20 0 0 10 -1
`;
  expect(lostIn(table)).toEqual(["7777-60338"]);
  expect(lostIn("")).toEqual([]);
});

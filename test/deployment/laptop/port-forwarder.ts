// A forwarder between a host and its virtual machine. Unlike a closed port, it accepts a connection even if its target is down.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** What it does with a client's connection once the target has refused or closed its own. */
export type DeadTarget = "closes" | "hangs";

export interface PortForwarder extends Disposable {
  readonly port: number;
}

export async function forwardPort(targetPort: number, onDeadTarget: DeadTarget): Promise<PortForwarder> {
  const clients = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    const target = connect({ host: "127.0.0.1", port: targetPort, noDelay: true });
    clients.add(client);
    client.pipe(target).pipe(client, { end: false });
    // A "close" follows each error.
    client.on("error", () => {});
    target.on("error", () => {});
    client.on("close", () => {
      clients.delete(client);
      target.destroy();
    });
    target.on("close", () => {
      client.resume();
      if (onDeadTarget === "closes") {
        client.end();
      }
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]: () => {
      server.close();
      for (const client of clients) {
        client.destroy();
      }
    },
  };
}

// Addresses for clients behind a port mapping, such as those on the host of a Compose cluster. As with Kafka's advertised listeners, the
// port that a client dialed decides which addresses it gets. The mapping hides that port from the socket, but the request's authority has it.
import type { MemberAddress } from "@kvorum/protocol";
import { z } from "zod";

interface Ports {
  readonly grpcPort: number;
  readonly httpPort: number;
}

/** By datacenter. All are on one machine. */
export type PublishedPorts = ReadonlyMap<string, Ports>;

const ENTRY = /^([^=\s]+)=(\d+)\/(\d+)$/;
const AUTHORITY = /^(?:https?:\/\/)?(\[[\da-f:.]+\]|[\w.-]+):(\d+)$/i;

export const publishedPortsSchema = z.string().transform((text, context): PublishedPorts => {
  const entries = text.split(/[,\s]+/).filter((entry) => entry !== "");
  return new Map(
    entries.map((entry) => {
      const [, datacenter = "", grpc, http] = ENTRY.exec(entry) ?? [];
      const ports = { grpcPort: Number(grpc), httpPort: Number(http) };
      if (!Object.values(ports).every((port) => port >= 1 && port <= 65_535)) {
        context.addIssue(`expected DATACENTER=GRPC_PORT/HTTP_PORT, found ${JSON.stringify(entry)}`);
      }
      return [datacenter, ports];
    }),
  );
});

interface Dialed {
  readonly listener: keyof Ports;
  /** host:port as the client wrote it, with or without a scheme. */
  readonly authority: string | undefined;
}

/**
 * A client that dialed this node's published port gets the published ports, on the host that it dialed. Any other port means that the
 * client is inside the network, or that the mapping was changed and the published ports may be another cluster's.
 */
export function advertisedTo<Member extends MemberAddress>(
  { listener, authority = "" }: Dialed,
  members: readonly Member[],
  node: Ports & { readonly datacenter: string; readonly publishedPorts?: PublishedPorts | undefined },
): readonly Member[] {
  const [, host, port] = AUTHORITY.exec(authority) ?? [];
  if (Number(port) !== node.publishedPorts?.get(node.datacenter)?.[listener] || Number(port) === node[listener]) {
    return members;
  }
  return members.map((member) => {
    const ports = node.publishedPorts?.get(member.datacenter);
    const [scheme] = member.http.split(":");
    return ports === undefined
      ? member
      : { ...member, grpc: `${host}:${ports.grpcPort}`, http: `${scheme}://${host}:${ports.httpPort}` };
  });
}

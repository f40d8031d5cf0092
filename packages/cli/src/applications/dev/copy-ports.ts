// The ports of the application's copies.
//
// A copy's TCP port is free until the application listens, and again whenever a file watcher restarts it. Another `kvorum dev`
// must not take it then, so each run binds the UDP port of the same number as a lock. The lock ends with the process.
import { createSocket } from "node:dgram";
import { KvorumError } from "@kvorum/base";
import { findFreePorts } from "@kvorum/launchers";
import { PORT_MAX } from "../../limits.ts";

const HOST = "127.0.0.1";

/**
 * Free ports from `first` on, which stay claimed until `claims` is disposed.
 * @throws KvorumError port_busy — `isExact`, and one of the consecutive ports is taken
 */
export async function claimCopyPorts(
  count: number,
  { first, isExact }: { readonly first: number; readonly isExact: boolean },
  claims: AsyncDisposableStack,
): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let port = first; ports.length < count; port++) {
    if (port <= PORT_MAX && (await claim(port, claims))) {
      ports.push(port);
    } else if (isExact || port > PORT_MAX) {
      const remedy = "choose another --port, or leave it out to take free ports";
      throw new KvorumError(
        "port_busy",
        `the application needs the ports ${first}..${first + count - 1}, and ${port} is not available`,
        { remedy },
      );
    }
  }
  return ports;
}

/** Locks before it probes, since the probe would keep another run's copy from listening. @returns whether the port is free */
async function claim(port: number, claims: AsyncDisposableStack): Promise<boolean> {
  const lock = createSocket("udp4");
  const error = await new Promise<NodeJS.ErrnoException | null>((resolve) => {
    lock.once("error", resolve).bind(port, HOST, () => resolve(null));
  });
  // Where UDP is not permitted, the port goes without a lock.
  const isFree = error?.code !== "EADDRINUSE" && (await findFreePorts([port], HOST))[0] === port;
  if (isFree) {
    claims.defer(() => void lock.close());
  } else {
    lock.close();
  }
  return isFree;
}

// One HTTP port for each copy of the application.
import { KvorumError } from "@kvorum/base";
import { findFreePorts } from "@kvorum/cluster";
import { PORT_MAX } from "../limits.ts";

/**
 * Free ports from `first` on.
 * @throws KvorumError port_busy — `isExact`, and one of the consecutive ports is taken
 */
export async function choosePorts(
  count: number,
  { first, isExact }: { first: number; isExact: boolean },
): Promise<readonly number[]> {
  const ports: number[] = [];
  for (let port = first; ports.length < count; port++) {
    if (port <= PORT_MAX && (await findFreePorts([port], "127.0.0.1"))[0] === port) {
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

// Finds connections with repeated unacknowledged retransmissions. Linux lists them in /proc/net/tcp, and Node has no
// API for it. Other systems time them out after minutes.
import { readFile } from "node:fs/promises";
import { RETRANSMISSIONS_MAX } from "../limits.ts";

export interface ConnectionPorts {
  readonly localPort: number;
  readonly remotePort: number;
}

const TABLES = ["/proc/net/tcp", "/proc/net/tcp6"];
/** Columns of a row. */
const LOCAL_ADDRESS = 1;
const REMOTE_ADDRESS = 2;
const RETRANSMISSIONS = 6;
const HEX = 16;

/** The connections whose last bytes were retransmitted RETRANSMISSIONS_MAX times without an acknowledgement. */
export async function findUnacknowledged(connections: readonly ConnectionPorts[]): Promise<readonly ConnectionPorts[]> {
  const texts = await Promise.all(TABLES.map((table) => readFile(table, "latin1").catch(() => "")));
  const lost = new Set(texts.flatMap(lostIn));
  return connections.filter((connection) => lost.has(nameOf(connection)));
}

/** @param table in the kernel's format: a header line, then one row per connection */
export function lostIn(table: string): readonly string[] {
  const rows = table.split("\n").slice(1);
  return rows.flatMap((row) => {
    const columns = row.trim().split(/\s+/);
    const isLost = Number.parseInt(columns[RETRANSMISSIONS] ?? "", HEX) >= RETRANSMISSIONS_MAX;
    return isLost
      ? [nameOf({ localPort: portOf(columns[LOCAL_ADDRESS]), remotePort: portOf(columns[REMOTE_ADDRESS]) })]
      : [];
  });
}

/** The ports identify a connection well enough: one that is closed by mistake is redialed. */
function nameOf({ localPort, remotePort }: ConnectionPorts): string {
  return `${localPort}-${remotePort}`;
}

/** Parses the port of an address such as 0100007F:1F90. */
function portOf(address = ""): number {
  return Number.parseInt(address.slice(address.lastIndexOf(":") + 1), HEX);
}

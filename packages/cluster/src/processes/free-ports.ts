// Finds ports that are currently free. Another process may take one before it is used, so callers retry.
//
// A restarted node needs its port back. So ports are below the ephemeral range and allocated in blocks: a block is used
// only if all its ports are free, so any running node reserves the ports of its whole cluster.
import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";
import { PORT_ATTEMPTS_MAX, PORT_BLOCK, PORT_MAX, PORT_MIN } from "../limits.ts";

const BLOCKS = (PORT_MAX + 1 - PORT_MIN) / PORT_BLOCK;

/**
 * Distinct free TCP ports of `host`: each requested port if it is free, else any. All are bound at once, so none is
 * returned twice.
 * @param wanted 0: any
 * @param drawBlock picks the next block to try
 */
export async function findFreePorts(
  wanted: readonly number[],
  host: string,
  drawBlock: (blocks: number) => number = (blocks) => randomInt(blocks),
): Promise<readonly number[]> {
  const asWanted = await Promise.all(wanted.map((port) => (port === 0 ? null : tryListen(host, port))));
  const others = await listenTogether(host, asWanted.filter((server) => server === null).length, drawBlock);
  const spare = others.map(portOf);
  const ports = asWanted.map((server) => (server === null ? (spare.shift() ?? 0) : portOf(server)));
  await Promise.all([...asWanted.filter((server) => server !== null), ...others].map(close));
  return ports;
}

/** At `count` ports or more: whole blocks, or whatever the system gives where the range is crowded. */
async function listenTogether(
  host: string,
  count: number,
  drawBlock: (blocks: number) => number,
): Promise<readonly Server[]> {
  const blocks = Math.ceil(count / PORT_BLOCK);
  for (let attempt = 0; attempt < PORT_ATTEMPTS_MAX && blocks <= BLOCKS; attempt++) {
    const first = PORT_MIN + PORT_BLOCK * drawBlock(BLOCKS - blocks + 1);
    const candidates = Array.from({ length: blocks * PORT_BLOCK }, (_, position) => first + position);
    const servers = await Promise.all(candidates.map((port) => tryListen(host, port)));
    const held = servers.filter((server) => server !== null);
    if (held.length === candidates.length) {
      return held;
    }
    await Promise.all(held.map(close));
  }
  return Promise.all(Array.from({ length: count }, () => listen(host, 0)));
}

/** Null if the port is in use. */
function tryListen(host: string, port: number): Promise<Server | null> {
  return listen(host, port).catch(() => null);
}

function listen(host: string, port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen({ host, port }, () => resolve(server));
  });
}

function portOf(server: Server): number {
  const address = server.address();
  return typeof address === "object" && address !== null ? address.port : 0;
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}

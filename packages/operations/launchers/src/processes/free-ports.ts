// Finds free ports. Another program may still take one before it is used: callers retry.
//
// A node must find its port free when it starts, and when it restarts. So ports are below the range of outgoing connections, and
// come in blocks. A block is taken only if none of its ports is in use, so the running nodes of a cluster keep the ports of the
// others. Until they run, a listener on the block's last port does.
import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";
import { KvorumError } from "@kvorum/base";
import { PORT_ATTEMPTS_MAX, PORT_BLOCK, PORT_MAX, PORT_MIN } from "../limits.ts";

/** How long a block stays claimed for nodes that have yet to start, in ms: far longer than a start on a busy machine. */
const PORT_CLAIM_MS = 120_000;
const BLOCKS = (PORT_MAX + 1 - PORT_MIN) / PORT_BLOCK;

/**
 * Distinct free TCP ports of `host`: each requested port if it is free, else any. All are bound at once, so none is
 * returned twice.
 * @param wanted 0: any
 * @param drawBlock picks the next block to try
 * @param signal releases the blocks' claims early
 */
export async function findFreePorts(
  wanted: readonly number[],
  host: string,
  drawBlock: (blocks: number) => number = (blocks) => randomInt(blocks),
  signal?: AbortSignal,
): Promise<readonly number[]> {
  const asWanted = await Promise.all(wanted.map((port) => (port === 0 ? null : tryListen(host, port))));
  const others = await listenTogether(host, asWanted.filter((server) => server === null).length, drawBlock, signal);
  const spare = others.map(portOf);
  const ports = asWanted.map((server) => (server === null ? (spare.shift() ?? 0) : portOf(server)));
  await Promise.all([...asWanted.filter((server) => server !== null), ...others].map(close));
  return ports;
}

/** The first of `ports` that is in use. */
export async function findBusyPort(ports: readonly number[], host: string): Promise<number | undefined> {
  const servers = await Promise.all(ports.map((port) => tryListen(host, port)));
  await Promise.all(servers.filter((server) => server !== null).map(close));
  return ports.find((_, i) => servers[i] === null);
}

/**
 * Programs have a cluster's saved ports in their settings. If it started on others, they would write to whatever listens on those.
 * @param found what findFreePorts gave for the saved ones
 * @throws KvorumError port_busy
 */
export function requireSavedPorts(saved: readonly number[], found: readonly number[]): void {
  const busy = saved.find((port) => port !== 0 && !found.includes(port));
  if (busy !== undefined) {
    throw savedPortError(busy);
  }
}

/**
 * Keeps other clusters from the block of the saved `port` until `signal` is aborted.
 * @throws KvorumError port_busy — another cluster is starting there
 */
export async function claimSavedBlock(port: number, host: string, signal: AbortSignal): Promise<void> {
  const claim = await tryListen(host, claimPortOf(port));
  if (claim === null) {
    throw savedPortError(claimPortOf(port));
  }
  hold(claim, signal);
}

function savedPortError(port: number): KvorumError {
  return new KvorumError("port_busy", `cannot start the cluster on its saved ports: port ${port} is in use`, {
    details: { port },
    remedy:
      "stop the program that has it; for a cluster, run kvorum down where it was started\n" +
      "or, to run both, add --new-ports, and give your programs the new addresses",
  });
}

/**
 * The preferred ports if all of them are free, else others. Taking only some could take the port of another cluster's stopped node.
 * @param preferred 0: any, except for the first
 */
export async function claimPorts(
  preferred: readonly number[],
  host: string,
  { drawBlock, signal }: { readonly drawBlock: (blocks: number) => number; readonly signal: AbortSignal },
): Promise<readonly number[]> {
  const claim = await tryListen(host, claimPortOf(preferred[0] ?? 0));
  const servers =
    claim &&
    (await listenOnAll(
      host,
      preferred.filter((port) => port !== 0),
    ));
  if (claim !== null && servers !== null) {
    hold(claim, signal);
  }
  await Promise.all((servers ?? (claim === null ? [] : [claim])).map(close));
  return findFreePorts(servers === null ? preferred.map(() => 0) : preferred, host, drawBlock, signal);
}

/** The last port of the block that contains `port`. */
export function claimPortOf(port: number): number {
  return port - (port % PORT_BLOCK) + PORT_BLOCK - 1;
}

function hold(claim: Server, signal: AbortSignal | undefined): void {
  claim.on("connection", (socket) => socket.destroy()).unref();
  setTimeout(() => claim.close(), PORT_CLAIM_MS).unref();
  signal?.addEventListener("abort", () => claim.close());
}

/** At `count` ports or more: whole blocks, or whatever the system gives where the range is crowded. */
async function listenTogether(
  host: string,
  count: number,
  drawBlock: (blocks: number) => number,
  signal: AbortSignal | undefined,
): Promise<readonly Server[]> {
  const blocks = Math.ceil(count / (PORT_BLOCK - 1));
  for (let attempt = 0; attempt < PORT_ATTEMPTS_MAX && blocks <= BLOCKS; attempt++) {
    const first = PORT_MIN + PORT_BLOCK * drawBlock(BLOCKS - blocks + 1);
    const ports = Array.from({ length: blocks * PORT_BLOCK }, (_, position) => first + position);
    const isClaim = (port: number): boolean => port === claimPortOf(port);
    // First, so that the ports of a claimed block are not even probed: its nodes may be starting.
    const claims = await listenOnAll(host, ports.filter(isClaim));
    const servers =
      claims &&
      (await listenOnAll(
        host,
        ports.filter((port) => !isClaim(port)),
      ));
    if (claims !== null && servers !== null) {
      for (const claim of claims) {
        hold(claim, signal);
      }
      return servers;
    }
    await Promise.all((claims ?? []).map(close));
  }
  return Promise.all(Array.from({ length: count }, () => listen(host, 0)));
}

/** Null: one of them is in use. */
async function listenOnAll(host: string, ports: readonly number[]): Promise<readonly Server[] | null> {
  const servers = (await Promise.all(ports.map((port) => tryListen(host, port)))).filter((server) => server !== null);
  if (servers.length === ports.length) {
    return servers;
  }
  await Promise.all(servers.map(close));
  return null;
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

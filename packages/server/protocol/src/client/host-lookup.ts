// Resolves the host names of nodes so that the names of a lost region do not delay the others.
//
// getaddrinfo blocks a thread of libuv's pool until DNS answers or times out, and libuv gives lookups half of the pool: two threads
// by default. So each name has at most one lookup in flight, a lookup that is slow falls back to the name's last addresses, and
// kvorum's own processes size the pool for their names.
import dns, { type LookupAddress } from "node:dns";
import { access } from "node:fs";
import { isIP, type LookupFunction } from "node:net";
import { realTime } from "@kvorum/runtime";
import { THREAD_POOL_SIZE_DEFAULT, THREAD_POOL_SIZE_MAX } from "../limits.ts";

/** How long a lookup may take before the name's last addresses are used, in ms: more than DNS across an ocean, less than a dial. */
const LOOKUP_FALLBACK_MS = 400;

type Addresses = readonly LookupAddress[];

/** Process-wide, like the thread pool. */
const inFlight = new Map<string, Promise<Addresses>>();
const lastKnown = new Map<string, Addresses>();

/** @throws the error of dns.lookup */
export function lookUpHost(host: string): Promise<Addresses> {
  const lookup = inFlight.get(host) ?? startLookup(host);
  const fallback = lastKnown.get(host);
  if (fallback === undefined) {
    return lookup;
  }
  return new Promise((resolve, reject) => {
    const timer = realTime.setTimeout(() => resolve(fallback), LOOKUP_FALLBACK_MS);
    lookup.then(resolve, reject).finally(() => realTime.clearTimeout(timer));
  });
}

/** lookUpHost as the `lookup` option of a socket. */
export const socketLookup: LookupFunction = (host, { all }, callback) => {
  lookUpHost(host).then(
    (addresses) =>
      all === true ? callback(null, [...addresses]) : callback(null, addresses[0]?.address ?? "", addresses[0]?.family),
    (error: NodeJS.ErrnoException) => callback(error, []),
  );
};

/**
 * Starts libuv's pool with a lookup thread for each name. It has no effect once the pool runs,
 * or if the user has set UV_THREADPOOL_SIZE.
 * @param hosts names or IP addresses, without ports
 */
export function reserveLookupThreads(hosts: readonly string[]): void {
  const names = new Set(hosts.filter((host) => isIP(host.replace(/^\[|\]$/g, "")) === 0));
  if (names.size === 0 || process.env.UV_THREADPOOL_SIZE !== undefined) {
    return;
  }
  process.env.UV_THREADPOOL_SIZE = String(Math.min(THREAD_POOL_SIZE_MAX, THREAD_POOL_SIZE_DEFAULT + 2 * names.size));
  // The first job starts the pool, which reads the variable. Child processes must not inherit it.
  access(".", () => {});
  delete process.env.UV_THREADPOOL_SIZE;
}

function startLookup(host: string): Promise<Addresses> {
  const lookup = new Promise<Addresses>((resolve, reject) => {
    dns.lookup(host, { all: true }, (error, addresses) => (error ? reject(error) : resolve(addresses)));
  }).finally(() => inFlight.delete(host));
  inFlight.set(host, lookup);
  lookup.then(
    (addresses) => lastKnown.set(host, addresses),
    // The address of a name that no longer exists may have been reassigned. A timeout does not imply that.
    (error: NodeJS.ErrnoException) => error.code === "ENOTFOUND" && lastKnown.delete(host),
  );
  return lookup;
}

// Lets a tool send a program's stores to its cluster. The redirects are globals, because the tool and the application may each load
// their own copy of the SDK.
import type { KvParts } from "./kv-session.ts";
import type { KvTarget, StoreTarget, Target } from "./target.ts";

/** Undefined: openKv() opens the target itself. */
type Redirected = Promise<Omit<KvParts, "consistency" | "timeoutMs">> | undefined;
/** @param store undefined: the program named none */
type StoreRedirect = (store: StoreTarget | undefined, database: string | undefined) => Redirected;
type AddressRedirect = (address: string, database: string | undefined) => Redirected;

const STORES = Symbol.for("kvorum.storeRedirect");
const ADDRESSES = Symbol.for("kvorum.addressRedirect");
const shared: typeof globalThis & { [STORES]?: StoreRedirect; [ADDRESSES]?: AddressRedirect | undefined } = globalThis;

/** From now on openKv() calls `redirect` before it opens its default, a directory or ":memory:", and `redirectAddress` before a cluster. */
export function redirectStores(redirect: StoreRedirect, redirectAddress?: AddressRedirect): void {
  shared[STORES] = redirect;
  shared[ADDRESSES] = redirectAddress;
}

export function openRedirected(given: KvTarget | undefined, parsed: Target, database: string | undefined): Redirected {
  // Also if KVORUM_KV_PATH names a cluster: an application's .env may name its real one.
  if (given === undefined) {
    return shared[STORES]?.(undefined, database);
  }
  return parsed.kind === "memory" || parsed.kind === "folder"
    ? shared[STORES]?.(parsed, database)
    : shared[ADDRESSES]?.(String(given), database);
}

// Lets `kvorum dev` send a program's local stores to its cluster. The redirect is a global, because the preload and the application
// each load their own copy of the SDK.
import type { KvParts } from "./kv.ts";
import type { StoreTarget } from "./target.ts";

/** @param store undefined: the program named none */
type StoreRedirect = (
  store: StoreTarget | undefined,
  database: string | undefined,
) => Promise<Omit<KvParts, "consistency" | "timeoutMs">>;

const REDIRECT = Symbol.for("kvorum.storeRedirect");
const shared: typeof globalThis & { [REDIRECT]?: StoreRedirect } = globalThis;

/** From now on openKv() calls `redirect` instead of opening a directory or ":memory:". */
export function redirectStores(redirect: StoreRedirect): void {
  shared[REDIRECT] = redirect;
}

export function findStoreRedirect(): StoreRedirect | undefined {
  return shared[REDIRECT];
}

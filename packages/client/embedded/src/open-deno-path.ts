// Opens the path that a program passes to Deno.openKv.
import { environment } from "@kvorum/runtime";
import { type Kv, openKvWith } from "@kvorum/sdk";
import { parseTarget } from "@kvorum/sdk/target";
import { openFolderStore, openMemoryStore } from "./local-store.ts";
import { openKv } from "./open-kv.ts";
import { storeFolderOf } from "./store/store-path.ts";

/**
 * As in Deno, DENO_KV_PATH_PREFIX precedes the given path and that of DENO_KV_DEFAULT_PATH. Before a URL, an address or ":memory:", it would name a new local store.
 * @param given default: KVORUM_KV_PATH, else DENO_KV_DEFAULT_PATH, else .kvorum/kv
 * @throws KvorumError data_mismatch — the file holds something else, such as Deno's SQLite database
 */
export async function openDenoPath(given: string | undefined): Promise<Kv> {
  const path = given ?? (environment.KVORUM_KV_PATH ? undefined : environment.DENO_KV_DEFAULT_PATH);
  if (!path) {
    return await openKv();
  }
  const isPath = !path.includes("://") && parseTarget(path, {}).kind === "folder";
  return await openKvWith(
    (store) => (store.kind === "memory" ? openMemoryStore() : openFolderStore(storeFolderOf(store.directory))),
    isPath ? `${environment.DENO_KV_PATH_PREFIX ?? ""}${path}` : path,
    {},
  );
}

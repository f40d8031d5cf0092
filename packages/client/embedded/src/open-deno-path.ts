// Opens the path that a program passes to Deno.openKv.
//
// In Deno a path is one file, which programs create with makeTempFile() or remove to start over. A kvorum store is a
// directory. So the file holds the id of a sibling directory, and a new file gets a new directory.
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { environment } from "@kvorum/runtime";
import { type Kv, openKvWith } from "@kvorum/sdk";
import { openKv } from "./open-kv.ts";
import { openFolderStore, openMemoryStore } from "./store/local-store.ts";

const POINTER = /^kvorum store ([0-9a-f]{16})\n$/;
const POINTER_BYTES_MAX = 64;

/**
 * @param given default: KVORUM_KV_PATH, else DENO_KV_DEFAULT_PATH, else .kvorum/kv
 * @throws KvorumError data_mismatch — the file holds something else, such as Deno's SQLite database
 */
export async function openDenoPath(given: string | undefined): Promise<Kv> {
  const path = given ?? (environment.KVORUM_KV_PATH ? undefined : environment.DENO_KV_DEFAULT_PATH);
  if (!path) {
    return await openKv();
  }
  return await openKvWith(
    (store) => (store.kind === "memory" ? openMemoryStore() : openFolderStore(storeFolderOf(store.directory))),
    path,
    {},
  );
}

/**
 * The directory of the store at `path`. Where there is none yet, the file is created. Synchronous, so that concurrent opens in one
 * process agree on the id.
 */
export function storeFolderOf(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) {
    return path;
  }
  const sizeBytes = stats?.size ?? 0;
  if (sizeBytes === 0) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `kvorum store ${randomBytes(8).toString("hex")}\n`, { flush: true });
  }
  const id = sizeBytes > POINTER_BYTES_MAX ? undefined : POINTER.exec(readFileSync(path, "utf8"))?.[1];
  if (id === undefined) {
    throw new KvorumError("data_mismatch", `open ${path}: the file is not a kvorum store, and was left unchanged`, {
      remedy: "open another path; `kvorum import --from-deno` copies Deno's SQLite database",
    });
  }
  return join(`${realpathSync(path)}.kvorum`, id);
}

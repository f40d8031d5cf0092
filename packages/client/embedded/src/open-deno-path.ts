// Opens the path that a program passes to Deno.openKv.
//
// In Deno a path is one file, which programs create with makeTempFile() or remove to start over. A kvorum store is a
// directory. So the file holds the id of a sibling directory, and a new file gets a new directory.
import { randomBytes } from "node:crypto";
import { appendFileSync, mkdirSync, readFileSync, realpathSync, statSync, truncateSync } from "node:fs";
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { environment } from "@kvorum/runtime";
import { type Kv, openKvWith } from "@kvorum/sdk";
import { openKv } from "./open-kv.ts";
import { openFolderStore, openMemoryStore } from "./store/local-store.ts";

/** Processes that find the file empty at the same time each append a line. The first line counts. */
const POINTER = /^kvorum store ([0-9a-f]{16})\n(?:kvorum store [0-9a-f]{16}\n)*$/;
/** Enough for the lines of 2,000 such processes. A larger file is another program's database, and is not read into memory. */
const POINTER_BYTES_MAX = 65_536;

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

/** The directory of the store at `path`. Where there is none yet, the file is created. Concurrent calls agree on the result. */
export function storeFolderOf(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) {
    return path;
  }
  const sizeBytes = stats?.size ?? 0;
  if (sizeBytes === 0) {
    mkdirSync(dirname(path), { recursive: true });
    const line = `kvorum store ${randomBytes(8).toString("hex")}\n`;
    // Overwriting could replace the id of a store that another process already writes to.
    appendFileSync(path, line, { flush: true });
    // Releases up to 0.6.0 accept only one line.
    truncateSync(path, line.length);
  }
  const id = sizeBytes > POINTER_BYTES_MAX ? undefined : POINTER.exec(readFileSync(path, "utf8"))?.[1];
  if (id === undefined) {
    throw new KvorumError("data_mismatch", `open ${path}: the file is not a kvorum store, and was left unchanged`, {
      remedy: "open another path; `kvorum import --from-deno` copies Deno's SQLite database",
    });
  }
  return join(`${realpathSync(path)}.kvorum`, id);
}

// An archive in a directory.
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, opendir, readFile, rename, rm, rmdir, writeFile } from "node:fs/promises";
import { dirname, join, relative, sep } from "node:path";
import { OWNER_ONLY_MODE, writeFailure } from "@kvorum/runtime/files";
import { syncDirectory } from "@kvorum/runtime/platform";
import type { ObjectStore } from "./object-store.ts";

export function openDirectoryStore(directory: string): ObjectStore {
  return {
    location: directory,
    async *list() {
      for await (const entry of existsSync(directory) ? await opendir(directory, { recursive: true }) : []) {
        if (!entry.isDirectory()) {
          yield relative(directory, join(entry.parentPath, entry.name)).replaceAll(sep, "/");
        }
      }
    },
    get: (name) =>
      readFile(join(directory, name)).catch((error: NodeJS.ErrnoException) =>
        error.code === "ENOENT" ? null : Promise.reject(error),
      ),
    create: (name, bytes) => createFile(join(directory, name), bytes),
    async remove(name) {
      await rm(join(directory, name), { force: true });
      if (name.includes("/bases/")) {
        await rmdir(dirname(join(directory, name))).catch(() => undefined); // until its last part is gone
      }
    },
  };
}

/** Two archivers may both find a name free. They then write the same entries, so either file will do. */
async function createFile(path: string, bytes: Uint8Array): Promise<void> {
  if (existsSync(path)) {
    return;
  }
  const draft = `${path}.${randomUUID()}.new`;
  try {
    const firstCreated = await mkdir(dirname(path), { recursive: true });
    await writeFile(draft, bytes, { flush: true, mode: OWNER_ONLY_MODE });
    await rename(draft, path);
    for (let entry = path; entry.length >= (firstCreated ?? path).length; entry = dirname(entry)) {
      await syncDirectory(dirname(entry));
    }
  } catch (error) {
    await rm(draft, { force: true }).catch(() => undefined);
    throw writeFailure(path, error);
  }
}

// An archive in a directory.
import { randomUUID } from "node:crypto";
import { existsSync, type Stats } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, rmdir, stat, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { OWNER_ONLY_MODE, writeFailure } from "@kvorum/runtime/files";
import { syncDirectory } from "@kvorum/runtime/platform";
import { providePrivateDirectory } from "@kvorum/storage";
import type { ObjectStore } from "./object-store.ts";

export function openDirectoryStore(directory: string): ObjectStore {
  return {
    location: directory,
    destination: `${directory} on ${hostname()}`,
    list: () => listFiles(directory, ""),
    get: (name) =>
      readFile(join(directory, name)).catch((error: NodeJS.ErrnoException) =>
        error.code === "ENOENT" ? null : Promise.reject(error),
      ),
    create: (name, bytes) => createFile(directory, name, bytes),
    async remove(name) {
      await rm(join(directory, name), { force: true });
      if (name.includes("/bases/")) {
        await rmdir(dirname(join(directory, name))).catch(() => undefined); // until its last part is gone
      }
    },
  };
}

/** Enters only the archive's own directories, since others, such as lost+found, may be unreadable. */
async function* listFiles(root: string, prefix: string): AsyncGenerator<string> {
  const entries = await readdir(join(root, prefix), { withFileTypes: true }).catch((error: NodeJS.ErrnoException) =>
    error.code === "ENOENT" ? [] : Promise.reject(error),
  );
  for (const entry of entries.filter(({ name }) => prefix !== "" || /^v\d+$/.test(name))) {
    // A broken link is an error: skipping it, as when its disk is not mounted, would hide a part of the archive.
    const target = entry.isSymbolicLink() ? await followLink(join(root, prefix, entry.name)) : entry;
    if (target.isDirectory()) {
      yield* listFiles(root, `${prefix}${entry.name}/`);
    } else {
      yield prefix + entry.name;
    }
  }
}

async function followLink(path: string): Promise<Stats> {
  try {
    return await stat(path);
  } catch (cause) {
    throw new KvorumError("invalid_config", `cannot list the archive: the symbolic link ${path} cannot be followed`, {
      cause,
      remedy: "mount its target, or remove the link",
    });
  }
}

/** Two archivers may both find a name free. They then write the same entries, so either file will do. */
async function createFile(directory: string, name: string, bytes: Uint8Array): Promise<void> {
  const path = join(directory, name);
  if (existsSync(path)) {
    return;
  }
  const draft = `${path}.${randomUUID()}.new`;
  try {
    const created = missingEntriesOf(path);
    providePrivateDirectory(directory);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(draft, bytes, { flush: true, mode: OWNER_ONLY_MODE });
    await rename(draft, path);
    for (const entry of created) {
      await syncDirectory(dirname(entry));
    }
  } catch (error) {
    await rm(draft, { force: true }).catch(() => undefined);
    throw writeFailure(path, error);
  }
}

/** The path and its missing parents. Each is durable only once its own parent is flushed. */
function missingEntriesOf(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === path || existsSync(parent) ? [path] : [path, ...missingEntriesOf(parent)];
}

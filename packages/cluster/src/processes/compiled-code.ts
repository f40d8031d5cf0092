// The compile cache of node processes.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { temporaryStartFolder } from "./temporary-folder.ts";

export function nodeEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, NODE_COMPILE_CACHE: cacheFolder() };
}

/**
 * Fills the cache once per clone, before a cluster starts: otherwise each node would strip the types of a thousand
 * files, and write the same cache entries. The published program is a few files of JavaScript, and needs no warm-up.
 * Never rejects: without the cache, nodes only start more slowly.
 */
export async function warmCompileCache(program: string, signal: AbortSignal): Promise<void> {
  const key = createHash("sha256").update(`${process.version} ${program}`).digest("hex");
  const marker = join(cacheFolder(), `warm-${key}`);
  if (import.meta.url.endsWith(".ts") && !existsSync(marker)) {
    await promisify(execFile)(process.execPath, [program, "--help"], { env: nodeEnvironment(), signal })
      .then(() => writeFile(marker, ""))
      .catch(() => undefined);
  }
}

function cacheFolder(): string {
  return join(process.env.NODE_COMPILE_CACHE ?? temporaryStartFolder(), "kvorum-node");
}

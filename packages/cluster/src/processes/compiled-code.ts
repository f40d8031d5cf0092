// The compile cache of node processes, which halves their start time.
//
// On exit a process writes whatever was missing from the cache when it started. Seven that start together on a new
// machine would each write the same two thousand files, which takes ten seconds, so only one of them does.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { temporaryStartFolder } from "./temporary-folder.ts";

export interface NodeEnvironments {
  /** Of a process that starts alone, or before the others. */
  readonly first: NodeJS.ProcessEnv;
  /** Of those that start beside it. */
  readonly others: NodeJS.ProcessEnv;
}

/** Call before the first process starts. */
export function nodeEnvironments(): NodeEnvironments {
  const folder = join(process.env.NODE_COMPILE_CACHE ?? temporaryStartFolder(), "kvorum-node");
  const first = { ...process.env, NODE_COMPILE_CACHE: folder };
  return { first, others: existsSync(folder) ? first : { ...first, NODE_DISABLE_COMPILE_CACHE: "1" } };
}

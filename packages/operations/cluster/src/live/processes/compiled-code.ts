// The bundle and the code cache of node processes.
import { join } from "node:path";
import { temporaryStartDirectory } from "./temporary-directory.ts";

export function nodeEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, NODE_COMPILE_CACHE: cacheDirectory() };
}

/** In a clone, bundles the node's sources before a cluster starts: otherwise each of its nodes would. Never rejects. */
export async function prepareProgram(program: string): Promise<void> {
  if (program.endsWith(".mjs")) {
    const { provideBundle } = process.getBuiltinModule("node:module").createRequire(program)("./bundle-sources.mjs");
    await provideBundle("node");
  }
}

function cacheDirectory(): string {
  return join(process.env.NODE_COMPILE_CACHE ?? temporaryStartDirectory(), "kvorum-node");
}

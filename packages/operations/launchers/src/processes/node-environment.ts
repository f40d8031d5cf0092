// The environment of node processes, with their code cache.

import { join } from "node:path";
import { NODE_PARENT } from "../live/node-parent.ts";
import { temporaryStartDirectory } from "./temporary-directory.ts";

export function nodeEnvironment(): NodeJS.ProcessEnv {
  const variables = Object.entries(process.env).filter(([name]) => NODE_PARENT?.variables.includes(name) ?? true);
  return { ...Object.fromEntries(variables), NODE_COMPILE_CACHE: cacheDirectory() };
}

function cacheDirectory(): string {
  return join(process.env.NODE_COMPILE_CACHE ?? temporaryStartDirectory(), "kvorum-node");
}

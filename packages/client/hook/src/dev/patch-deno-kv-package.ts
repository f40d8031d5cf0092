// Replaces openKv and KvU64 of the npm package @deno/kv in Node. A global `Deno` would redirect it too, but would make other
// libraries take Node for Deno.
import module from "node:module";
import { resolve } from "node:path";
import { KvU64 } from "@kvorum/sdk";
import { createDenoKv, type KvBackend } from "../kv.ts";

const REPLACEMENTS = "kvorum.denoKvPackage";
const PATCHED_FILE = /\/@deno\/kv\/(?<build>esm|script)\/(?<file>npm|kv_u64)\.js$/;

export function patchDenoKvPackage(open: (path: string | undefined) => Promise<KvBackend>): void {
  // Loader hooks slow down every import, so only programs that have the package get one.
  if (![process.argv[1] ?? "main.js", "main.js"].some((file) => canResolvePackage(resolve(file)))) {
    return;
  }
  const openKv = async (path?: string): Promise<unknown> => createDenoKv(await open(path || undefined));
  Reflect.set(globalThis, Symbol.for(REPLACEMENTS), { openKv, _KvU64: KvU64 });
  module.registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const { build, file } = PATCHED_FILE.exec(url)?.groups ?? {};
      if (file === undefined) {
        return loaded;
      }
      const name = file === "npm" ? "openKv" : "_KvU64";
      const assignment = `${build === "esm" ? "" : "exports."}${name} = globalThis[Symbol.for("${REPLACEMENTS}")].${name};`;
      return { ...loaded, source: `${loaded.source}\n${assignment}\n` };
    },
  });
}

function canResolvePackage(fromFile: string): boolean {
  try {
    module.createRequire(fromFile).resolve("@deno/kv");
    return true;
  } catch {
    return false;
  }
}

// Puts the npm package @deno/kv on the current host of stores, in Node. In Deno the package calls Deno.openKv.
import module from "node:module";
import { resolve } from "node:path";
import { KvU64 } from "@kvorum/sdk";
import { createDenoKv } from "./deno-kv/kv.ts";
import { findHost, storeOfPath } from "./stores.ts";

type OpenKv = (path?: string, options?: object) => Promise<unknown>;

const REPLACEMENTS = "kvorum.denoKvPackage";
const PATCHED_FILE = /\/@deno\/kv\/(?<build>esm|script)\/(?<file>npm|kv_u64)\.js$/;

/** Call it before the package is loaded. It works without a global `Deno`, which would make other libraries take Node for Deno. */
export function hostDenoKvPackage(mainFile: string): void {
  // Loader hooks slow down every import, so only programs that have the package get one.
  if (
    "deno" in process.versions ||
    Symbol.for(REPLACEMENTS) in globalThis ||
    ![mainFile, "main.js"].some((file) => canResolvePackage(resolve(file)))
  ) {
    return;
  }
  const openKv =
    (own: OpenKv): OpenKv =>
    async (path, options) => {
      const host = findHost("deno");
      return host ? createDenoKv(await host.openHandle(storeOfPath(path || undefined))) : await own(path, options);
    };
  Reflect.set(globalThis, Symbol.for(REPLACEMENTS), { openKv, _KvU64: () => KvU64 });
  module.registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const { build, file } = PATCHED_FILE.exec(url)?.groups ?? {};
      if (file === undefined) {
        return loaded;
      }
      const name = file === "npm" ? "openKv" : "_KvU64";
      const assignment = `${build === "esm" ? "" : "exports."}${name} = globalThis[Symbol.for("${REPLACEMENTS}")].${name}(${name});`;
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

// lmdb is a native addon, so it is loaded when the first data directory is opened. Programs that open none need no
// --allow-ffi under Deno, and their bundlers do not see it.
import { dirname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import type * as Lmdb from "lmdb";
import { mainProcess } from "../main-process.ts";

let loaded: typeof Lmdb | undefined;

/** @throws KvorumError invalid_config — the addon is missing or may not be loaded */
export function loadLmdb(): typeof Lmdb {
  try {
    loaded ??= requireLmdb();
    return loaded;
  } catch (cause) {
    const [reason] = KvorumError.from(cause).message.split("\n");
    throw new KvorumError("invalid_config", `a store in a directory needs the native module lmdb: ${reason}`, {
      cause,
      remedy:
        "under Deno, run with --allow-all; with a bundler, keep kvorum external or install lmdb beside the bundle",
    });
  }
}

function requireLmdb(): typeof Lmdb {
  // The runtime's own loader: a test runner's would run lmdb with fake timers, and bundlers follow an imported createRequire.
  // In a CommonJS bundle import.meta is empty.
  const load = mainProcess()
    .getBuiltinModule("node:module")
    .createRequire(import.meta.url ?? __filename);
  // The ES module, because the CommonJS build cannot find its addon where jsdom has defined `document`.
  return load(join(dirname(load.resolve("lmdb")), "..", "node-index.js"));
}

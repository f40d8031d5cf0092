// lmdb is a native addon, so it is loaded when the first folder is opened. Programs that open none need no --allow-ffi under Deno,
// and their bundlers do not see it.
import { KvorumError } from "@kvorum/base";
import type * as Lmdb from "lmdb";

let loaded: typeof Lmdb | undefined;

/** @throws KvorumError invalid_config — the addon is missing or may not be loaded */
export function loadLmdb(): typeof Lmdb {
  try {
    // Bundlers follow an imported createRequire. In a CommonJS bundle import.meta is empty.
    loaded ??= process.getBuiltinModule("node:module").createRequire(import.meta.url ?? __filename)(
      "lmdb",
    ) as typeof Lmdb;
    return loaded;
  } catch (cause) {
    const [reason] = KvorumError.from(cause).message.split("\n");
    throw new KvorumError("invalid_config", `a store in a folder needs the native module lmdb: ${reason}`, {
      cause,
      remedy:
        "under Deno, run with --allow-all; with a bundler, keep kvorum external or install lmdb beside the bundle",
    });
  }
}

// Hides the cluster's files from the application's file watchers, which would otherwise wake at every KV write.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { resolve, sep } from "node:path";
import { deno, replaceProperty } from "./deno-api.ts";

export function patchFileWatchers(dataFolder: string): void {
  const isHidden = (...parts: readonly unknown[]): boolean =>
    (resolve(...parts.map((part) => String(part ?? ""))) + sep).startsWith(dataFolder + sep);
  const { watch } = fs;
  replaceProperty(fs, "watch", (...parameters: Parameters<typeof watch>) => {
    const watcher = watch(...parameters);
    const emit = watcher.emit.bind(watcher);
    replaceProperty(watcher, "emit", (event: string, ...rest: unknown[]) =>
      event === "change" && isHidden(parameters[0], rest[1]) ? false : emit(event, ...rest),
    );
    return watcher;
  });
  syncBuiltinESMExports();
  if (deno !== undefined) {
    const { watchFs } = deno;
    replaceProperty(deno, "watchFs", (...parameters: unknown[]) => {
      const watcher = watchFs(...parameters);
      const nativeNext = watcher.next.bind(watcher);
      replaceProperty(watcher, "next", async () => {
        for (;;) {
          const result = await nativeNext();
          if (result.done || !result.value.paths.some((path) => isHidden(path))) {
            return result;
          }
        }
      });
      return watcher;
    });
  }
}

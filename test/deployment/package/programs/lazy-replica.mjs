// Prints whether the replica's code is loaded, after opening each of the targets.
import { registerHooks } from "node:module";

let isLoaded = false;
registerHooks({
  load(url, context, next) {
    const module = next(url, context);
    isLoaded ||= /\bclass Replica\b|\bReplica = class\b/.test(String(module.source));
    return module;
  },
});
const { openKv } = await import("kvorum");
for (const target of process.argv.slice(2)) {
  (await openKv(target)).close();
  console.log(isLoaded);
}

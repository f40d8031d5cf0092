// Loaded once by each test worker. Node imports the tests itself, so these hooks stand in for a bundler's aliases.
import { registerHooks } from "node:module";

const ENTRY_POINTS = new URL("../../packages/kvorum/package.json", import.meta.url).href;

// In the root manifest `kvorum` resolves to built files. The manifest of packages/kvorum resolves it to the sources.
registerHooks({
  resolve: (specifier, context, nextResolve) =>
    nextResolve(specifier, /^kvorum(\/|$)/.test(specifier) ? { ...context, parentURL: ENTRY_POINTS } : context),
});

// In the suites of the built package, the clusters that a test launches from its own process run the built node too.
if (process.env.KVORUM_PROGRAM !== undefined) {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      return url.endsWith("/processes/node-process.ts")
        ? { ...loaded, source: String(loaded.source).replace("node/bin/kvorum-node.mjs", "kvorum/dist/kvorum-node.js") }
        : loaded;
    },
  });
}

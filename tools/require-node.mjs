// Runs before the library's modules, which may use Node 26 while they load. tsdown.config.ts copies it into the built files.
// Deno and Bun report a version of Node that says little about them.
if (Number.parseInt(process.versions.node, 10) < 26 && !process.versions.deno && !process.versions.bun) {
  throw new Error(`kvorum needs Node 26 or newer, this is ${process.version}: install it from https://nodejs.org`);
}
if (!("getOrInsertComputed" in Map.prototype)) {
  throw new Error(
    "kvorum needs Deno 2.9 or Bun 1.5, or newer: this runtime lacks Map.getOrInsertComputed, so upgrade it",
  );
}

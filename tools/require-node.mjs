// Runs before the library's modules, which may use Node 26 while they load. tsdown.config.ts copies it into the built files.
// Deno and Bun report a version of Node that says little about them.
if (Number.parseInt(process.versions.node, 10) < 26 && !process.versions.deno && !process.versions.bun) {
  throw new Error(`kvorum needs Node 26 or newer, this is ${process.version}: install it from https://nodejs.org`);
}

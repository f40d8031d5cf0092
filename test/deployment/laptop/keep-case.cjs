// On macOS, fs.realpathSync resolves links but keeps the letter case that it was given. Only its `native` variant corrects the case.
const fs = require("node:fs");

const resolve = fs.realpathSync;
fs.realpathSync = (path, options) => {
  const resolved = resolve(path, options);
  return `${resolved}`.toUpperCase() === `${path}`.toUpperCase() ? path : resolved;
};
fs.realpathSync.native = resolve.native;
require("node:module").syncBuiltinESMExports();

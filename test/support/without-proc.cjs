// Imitates macOS and Windows for a process and its children: no /proc, and no signal but SIGKILL.
const fs = require("node:fs");

const { readFileSync } = fs;
fs.readFileSync = (path, ...rest) => readFileSync(String(path).startsWith("/proc/") ? `/none${path}` : path, ...rest);
const { kill } = process;
process.kill = (pid, signal) => kill(pid, signal === 0 ? 0 : "SIGKILL");
require("node:module").syncBuiltinESMExports();

// Makes a Node process see the kernel of a VM: the boot id KVORUM_VM_BOOT, a container's pid namespace, other inode
// numbers, and a wall clock that is two hours behind.
const fs = require("node:fs");

const INODE_OFFSET = 2 ** 40;
const CLOCK_OFFSET_MS = -7_200_000;

const { readFileSync, readlinkSync } = fs;
fs.readFileSync = (path, ...rest) =>
  path === "/proc/sys/kernel/random/boot_id" ? process.env.KVORUM_VM_BOOT : readFileSync(path, ...rest);
fs.readlinkSync = (path, ...rest) =>
  path === "/proc/self/ns/pid" ? `pid:[${process.pid}]` : readlinkSync(path, ...rest);
for (const name of ["statSync", "fstatSync", "lstatSync"]) {
  const real = fs[name];
  fs[name] = (...words) => {
    const stats = real(...words);
    if (stats !== undefined) {
      stats.ino += typeof stats.ino === "bigint" ? BigInt(INODE_OFFSET) : INODE_OFFSET;
    }
    return stats;
  };
}
const { now } = Date;
Date.now = () => now() + CLOCK_OFFSET_MS;
require("node:module").syncBuiltinESMExports();

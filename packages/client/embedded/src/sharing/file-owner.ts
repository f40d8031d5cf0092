// Root can be a client of another user's store, as a nightly job is, and so can become its holder. The files that it then creates
// must belong to that user. Otherwise the user's program could neither read the holder's address nor open the store later.
import { closeSync, constants, fchownSync, fstatSync, lstatSync, openSync, readdirSync, statSync } from "node:fs";
import { mayUseSockets } from "./holder-address.ts";

const ROOT = 0;
const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = constants;

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** As giveFilesToOwner, for a holder. Never throws. */
export function returnFilesToOwner(directory: string): void {
  try {
    giveFilesToOwner(directory);
  } catch {
    // A file was removed meanwhile, or the file system has no owners. The holder's next check tries again.
  }
}

/**
 * As root on Linux, gives root's files in a directory to the owner of that directory.
 * @param directory not a symbolic link
 * @throws the file system's error
 */
export function giveFilesToOwner(directory: string): void {
  // Not getuid(), for which Deno needs another permission.
  if (
    process.platform === "linux" &&
    mayUseSockets() &&
    statSync(directory).uid !== ROOT &&
    statSync("/proc/self").uid === ROOT
  ) {
    visit(directory);
  }
}

/** The user may replace any path by a link meanwhile, so each step starts from an open directory and follows no link. */
function visit(path: string, storeOwner?: Owner): void {
  const descriptor = openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  try {
    const stats = fstatSync(descriptor);
    const owner = storeOwner ?? stats;
    if (stats.uid === ROOT && (stats.isDirectory() || (stats.isFile() && stats.nlink === 1))) {
      fchownSync(descriptor, owner.uid, owner.gid);
    }
    const opened = `/proc/self/fd/${descriptor}`;
    // In earlier versions of Deno the number is not the kernel's.
    const isListable = stats.isDirectory() && statSync(opened).ino === stats.ino;
    for (const name of isListable ? readdirSync(opened) : []) {
      const entry = lstatSync(`${opened}/${name}`, { throwIfNoEntry: false });
      // Other files are not opened: closing one releases the locks that LMDB holds on it.
      if (entry?.isDirectory() || (entry?.isFile() && entry.uid === ROOT)) {
        visit(`${opened}/${name}`, owner);
      }
    }
  } finally {
    closeSync(descriptor);
  }
}

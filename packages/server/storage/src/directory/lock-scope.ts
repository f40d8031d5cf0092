// Which processes a file lock reaches: those that use the same device through the same kernel.
//
// A local file system is mounted by one kernel at a time. Any other one shows files that are also used elsewhere: by the host of a
// VM, by other clients of a server, or below a FUSE mount. Some pass locks on, but nothing tells whether they do.
import { createHash } from "node:crypto";
import { readFileSync, realpathSync, statfsSync, statSync } from "node:fs";
import { hostname, release } from "node:os";
import { INITIAL_PID_NAMESPACE, isBootTime, isThisBoot, readBootId, readPidNamespace } from "@kvorum/runtime/platform";

/** The types of statfs(2) on Linux. One that is missing here is treated as shared, which is the safe mistake. */
const LOCAL_TYPES = Object.values({
  bcachefs: 0xca451a4e,
  btrfs: 0x9123683e,
  ecryptfs: 0xf15f,
  exfat: 0x2011bab0,
  ext4: 0xef53,
  f2fs: 0xf2f52010,
  fat: 0x4d44,
  jfs: 0x3153464a,
  ntfs3: 0x7366746e,
  overlay: 0x794c7630,
  ramfs: 0x858458f6,
  tmpfs: 0x01021994,
  ubifs: 0x24051905,
  xfs: 0x58465342,
  zfs: 0x2fc12fc1,
});
/** The types through which a VM sees the directories of its own host. FUSE includes virtiofs. */
const HOST_SHARE_TYPES = Object.values({ fakeowner: 0x6a656a63, fuse: 0x65735546, plan9: 0x01021997 });
/** The kernels of Docker Desktop, WSL 2 and OrbStack. Each runs one VM for its user. */
const DESKTOP_VM = /linuxkit|microsoft-standard|orbstack/;

export interface LockScope {
  readonly bootId: string | null;
  readonly device: string;
  readonly isLocal: boolean;
  /** The same in each boot. Null if it is unknown, and on a local file system, which needs none. */
  readonly machine: string | null;
}

export function readLockScope(directory: string): LockScope {
  const type = findType(directory);
  const isLocal = isOnLocalDisk(directory, type);
  const device = String(statSync(directory, { bigint: true }).dev);
  return { bootId: readBootId(), device, isLocal, machine: isLocal ? null : findMachine(type) };
}

/** Whether a free lock proves that the holder has released these files: either it shares the lock, or its kernel no longer has them. */
export function doesLockDecide({ holder, own }: { readonly holder: LockScope; readonly own: LockScope }): boolean {
  if (holder.isLocal && own.isLocal) {
    return true;
  }
  const isSameDevice = holder.device === own.device;
  if (isThisBoot(holder.bootId)) {
    return isSameDevice;
  }
  // Without access to /proc, as in Deno with few permissions, one boot of Linux may look like two.
  const mayBeThisBoot = process.platform === "linux" && [holder.bootId, own.bootId].some(isBootTime);
  return own.machine !== null && holder.machine === own.machine && (isSameDevice || !mayBeThisBoot);
}

function isOnLocalDisk(directory: string, type: number | undefined): boolean {
  if (process.platform === "win32") {
    return !isNetworkPath(directory);
  }
  // macOS numbers its types as it loads them, so only that of its system volume is known.
  return type !== undefined && (process.platform === "linux" ? LOCAL_TYPES.includes(type) : type === findType("/"));
}

function isNetworkPath(directory: string): boolean {
  try {
    // This also resolves the letter of a mapped drive.
    return realpathSync.native(directory).startsWith("\\\\");
  } catch {
    return true; // The drivers of some virtual drives lack the call.
  }
}

function findType(path: string): number | undefined {
  try {
    // Some runtimes give it a sign.
    return statfsSync(path).type >>> 0;
  } catch {
    return undefined;
  }
}

function findMachine(type: number | undefined): string | null {
  try {
    if (process.platform !== "linux") {
      return hostname();
    }
    const vm = type !== undefined && HOST_SHARE_TYPES.includes(type) ? DESKTOP_VM.exec(release())?.[0] : undefined;
    // A container has the id of its image. The hash is what machine-id(5) asks for, and the name tells cloned machines apart.
    const id =
      readPidNamespace() === INITIAL_PID_NAMESPACE && !vm ? readFileSync("/etc/machine-id", "utf8").trim() : "";
    return vm ?? (id === "" ? null : createHash("sha256").update(`kvorum ${id} ${hostname()}`).digest("hex"));
  } catch {
    return null;
  }
}

// Identifies a boot of this machine. Unflushed file contents survive the end of a process, but not the end of a boot.
//
// Linux has a random id. Elsewhere the time of the boot stands in for one. A step of the wall clock makes that look like a reboot,
// which is the safe mistake.
import { uptime } from "node:os";
import { readProc } from "./read-proc.ts";

const BOOT_TIME_PREFIX = "booted-at:";
/** Uptime has a resolution of a second on macOS. No machine boots, runs kvorum and boots again within this time. */
const BOOT_TIME_TOLERANCE_MS = 5_000;

/** Compare it with `isThisBoot`, not for equality. */
export function readBootId(): string {
  return readKernelBootId() ?? `${BOOT_TIME_PREFIX}${bootedAtMs()}`;
}

/** Null where the kernel has none. */
export function readKernelBootId(): string | null {
  return readProc("sys/kernel/random/boot_id")?.trim() ?? null;
}

/** Whether the machine has certainly not rebooted since `readBootId` returned this. */
export function isThisBoot(bootId: string | null): boolean {
  return bootId !== null && isBootTime(bootId)
    ? Math.abs(Number(bootId.slice(BOOT_TIME_PREFIX.length)) - bootedAtMs()) <= BOOT_TIME_TOLERANCE_MS
    : bootId !== null && bootId === readKernelBootId();
}

/** Whether it is from a system without a kernel's id, such as macOS or Windows. */
export function isBootTime(bootId: string | null): boolean {
  return bootId?.startsWith(BOOT_TIME_PREFIX) === true;
}

function bootedAtMs(): number {
  return Math.round(Date.now() - uptime() * 1000);
}

import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { currentOwner, hasEnded } from "./owner.ts";

/** This process's own label with some fields replaced. */
function ownerWith(fields: Partial<Record<"host" | "boot" | "pid" | "start", string>>): string {
  const [host, boot, pid, start] = currentOwner().split("/");
  return Object.values({ host, boot, pid, start, ...fields }).join("/");
}

async function pidOfEnded(): Promise<number> {
  const child = spawn(process.execPath, ["--version"], { stdio: "ignore" });
  await once(child, "exit");
  return child.pid ?? 0;
}

test("owner: this process has not ended", () => {
  expect(hasEnded(currentOwner())).toBe(false);
});

test("owner: a process that is gone has ended", async () => {
  expect(hasEnded(ownerWith({ pid: String(await pidOfEnded()) }))).toBe(true);
});

test("owner: a reused pid, or one from before a reboot, is another process", () => {
  expect(hasEnded(ownerWith({ boot: "another-boot" }))).toBe(true);
  expect(hasEnded(ownerWith({ start: "another-start" }))).toBe(true);
});

test("owner: an owner that cannot be checked is not considered ended", () => {
  expect(hasEnded(ownerWith({ host: "another-host", boot: "another-boot" }))).toBe(false);
  for (const text of ["", "a/b", "a/b/c/d/e", ownerWith({ pid: "0" }), ownerWith({ pid: "many" })]) {
    expect(hasEnded(text)).toBe(false);
  }
});

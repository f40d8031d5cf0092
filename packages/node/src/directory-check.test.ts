import { cpSync, globSync, mkdtempDisposableSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseDatacenterId } from "@kvorum/base";
import { openLmdbStores } from "@kvorum/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { DirectoryCheck } from "./directory-check.ts";

async function startCheck() {
  const root = mkdtempDisposableSync(join(tmpdir(), "kvorum-directory-"));
  const directory = join(root.path, "data");
  const stores = await openLmdbStores({ directory, identity: { cluster: "shop", datacenter: parseDatacenterId("a") } });
  await stores.close();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const calls: string[] = [];
  const check = new DirectoryCheck({
    dataDirectory: directory,
    logger: { error: vi.fn() },
    onFatal: () => calls.push("exit"),
  });
  check.start({ directoryLost: () => calls.push("lost"), stop: () => calls.push("stop") });
  onTestFinished(() => {
    check[Symbol.dispose]();
    vi.useRealTimers();
    root.remove();
  });
  return { directory, check, calls };
}

function remove(directory: string, pattern: string): void {
  for (const name of globSync(pattern, { cwd: directory })) {
    rmSync(join(directory, name), { recursive: true });
  }
}

const LOSSES: Record<string, (directory: string) => void> = {
  "is deleted": (directory) => rmSync(directory, { recursive: true }),
  "is emptied": (directory) => remove(directory, "*"),
  "loses its log files": (directory) => remove(directory, "**/*.log"),
  "is moved": (directory) => renameSync(directory, `${directory}.old`),
  "is replaced by a copy": (directory) => {
    cpSync(directory, `${directory}.copy`, { recursive: true });
    rmSync(directory, { recursive: true });
    renameSync(`${directory}.copy`, directory);
  },
};

test.for(Object.entries(LOSSES))("directory check: reports once that the directory %s", async ([, lose]) => {
  const { directory, calls } = await startCheck();
  vi.advanceTimersByTime(3_000);
  expect(calls).toEqual([]);
  lose(directory);
  vi.advanceTimersByTime(3_000);
  expect(calls).toEqual(["lost"]);
});

test("directory check: a failed write ends the process only while the directory exists", async () => {
  const { directory, check, calls } = await startCheck();
  check.fail(new Error("EIO"));
  rmSync(directory, { recursive: true });
  check.fail(new Error("ENOENT"));
  expect(calls).toEqual(["exit", "lost", "stop"]);
});

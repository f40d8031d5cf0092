import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";

const KERNEL_LOCK = new URL("./kernel-lock.ts", import.meta.url);

test("kernel lock: without the program flock, a second contender does not open LMDB", async ({ skip }) => {
  skip(process.platform !== "linux", "needs abstract sockets");
  await using directory = await createTemporaryDirectory();
  // A contender that reached LMDB would create its deleted files again.
  const program = `import fs from "node:fs"; import { syncBuiltinESMExports } from "node:module";
    const { existsSync } = fs;
    fs.existsSync = (path) => !String(path).endsWith("/flock") && existsSync(path);
    syncBuiltinESMExports();
    const { tryKernelLock } = await import("${KERNEL_LOCK}");
    const [directory, holder] = [process.argv[1], process.argv[1] + "/log/holder"];
    const first = await tryKernelLock(directory);
    fs.rmSync(holder, { recursive: true });
    const seen = [await tryKernelLock(directory), fs.readdirSync(holder)];
    first.release();
    console.log(JSON.stringify([...seen, (await tryKernelLock(directory)).isHeld()]));`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    "--input-type=module",
    "-e",
    program,
    directory.path,
  ]);
  expect(JSON.parse(stdout)).toEqual([null, [], true]);
});

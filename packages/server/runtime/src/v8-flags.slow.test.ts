import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

const PROGRAM = `
const { setOptimizing } = await import(${JSON.stringify(new URL("./v8-flags.ts", import.meta.url).href)});
function whilePaused(x) { return x + 1; }
function afterwards(x) { return x + 2; }
setOptimizing(false);
for (let i = 0; i < 200_000; i++) whilePaused(i);
setOptimizing(true);
for (let i = 0; i < 200_000; i++) afterwards(i);
console.log("ended");`;

function run(...flags: readonly string[]): string {
  return execFileSync(process.execPath, [...flags, "--trace-opt", "--input-type=module", "--eval", PROGRAM], {
    encoding: "utf8",
  });
}

test("setOptimizing: V8 optimizes only what runs after the pause", () => {
  const trace = run();
  expect([trace.includes("whilePaused"), trace.includes("afterwards")]).toEqual([false, true]);
});

test("setOptimizing: does not enable a compiler that the user has disabled", () => {
  expect(run("--no-maglev", "--no-turbofan")).toBe("ended\n");
});

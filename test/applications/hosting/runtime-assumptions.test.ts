// What a test's clock assumes about the internals of Node and Deno. If a new version fails here, the named function must change.
import { expect, test } from "vitest";
import { Project, RUNTIMES, type Runtime } from "./project.ts";

async function run(runtime: Runtime, program: string): Promise<unknown> {
  using project = new Project({ "main.mjs": `${program}; console.log(JSON.stringify(result)); process.exit();` });
  const { stdout, stderr } = await project.run([runtime, ...(runtime === "deno" ? ["run", "-A"] : []), "main.mjs"]);
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout);
}

/** Its result has the caller's stack frame for each global timer that two requests start. */
const TIMERS_OF_FETCH = `import http from "node:http";
  const server = http.createServer((_, response) => response.end());
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const result = [], real = setTimeout;
  globalThis.setTimeout = (...values) => (result.push(new Error().stack.split("\\n")[2]), real(...values));
  for (let i = 0; i < 2; i++) await (await fetch("http://127.0.0.1:" + server.address().port)).text()`;

test("exceptForFetch: Node's fetch calls the global setTimeout directly from node:internal/deps/undici", async () => {
  const callers = (await run("node", TIMERS_OF_FETCH)) as string[];
  expect(callers).not.toEqual([]);
  expect(callers.filter((it) => !it.includes("node:internal/deps/undici"))).toEqual([]);
});

test("exceptForFetch: Deno's fetch starts no global timer", async () => {
  expect(await run("deno", TIMERS_OF_FETCH)).toEqual([]);
});

test.for(RUNTIMES)("isTimerOver: on %s, a timer is _destroyed once it has fired or was cleared", async (runtime) => {
  const program = `import timers from "node:timers";
    const [pending, cleared, fired] = [60_000, 60_000, 1].map((ms) => timers.setTimeout(() => {}, ms));
    timers.clearTimeout(cleared);
    await new Promise((resolve) => timers.setTimeout(() => timers.setImmediate(resolve), 1));
    const result = [pending, cleared, fired].map((it) => it._destroyed)`;
  expect(await run(runtime, program)).toEqual([false, true, true]);
});

test("watchImportedSleeps: on Deno, a sleep's timer has its delay in _idleTimeout and a native function in _onTimeout", async () => {
  const program = `import { createHook } from "node:async_hooks"; import { setTimeout as delay } from "node:timers/promises";
    const result = [];
    const init = (_id, type, _trigger, { _idleTimeout, _onTimeout }) =>
      type === "Timeout" && result.push([_idleTimeout, _onTimeout.name, String(_onTimeout).endsWith("{ [native code] }")]);
    createHook({ init }).enable();
    void delay(60_000)`;
  expect(await run("deno", program)).toEqual([[60_000, "", true]]);
});

// The work that a tick has begun settles at a close, and does not fail the test. An unhandled rejection would end these programs without a result.
import { expect, test } from "vitest";
import { Project, RUNTIMES } from "./project.ts";
import { runTest } from "./run-test.ts";

const ADVANCE = "await remote.advance(60_000)";
const CLOSED = "await new Promise((resolve) => setImmediate(resolve))";

/** The setup, the tick's step between its two writes, the end of the test, and the steps that the tick completes. */
const CASES = {
  "close()": ["", "", `${ADVANCE}; await remote.close()`, 3],
  "two closes at once": ["", "", `${ADVANCE}; await Promise.all([remote.close(), remote.close()])`, 3],
  "a close after a call of the test": ["", "", `${ADVANCE}; await kv.get(["a"]); await remote.close()`, 3],
  "a tick during a call of the test": ["", "", 'await remote.advance(59_990); await kv.get(["a"])', 3],
  "a chain with a file": ["", "await files.readFile(import.meta.filename)", ADVANCE, 3],
  "a chain with a fetch": ['const url = await serve(() => "rate")', "await text(url)", ADVANCE, 3],
  "a chain with a sleep": ["", "await sleep(1)", ADVANCE, 3],
  "a chain with a longer sleep": ["", "await sleep(500)", ADVANCE, 3],
  "a chain with a sleep that outlasts the close": ["", "await sleep(2_000)", ADVANCE, 2],
  "a chain that cleans up": [
    "",
    'try { for (;;) await kv.get(["a"]); } finally { await kv.delete(["a"]); }',
    ADVANCE,
    2,
  ],
  "a chain that wraps its error": [
    "",
    'for (;;) await kv.get(["a"]).catch((cause) => { throw new Error("job", { cause }); })',
    ADVANCE,
    2,
  ],
  "a chain with a fetch that never ends": [
    "globalThis.fetch = () => new Promise(() => {})",
    'await fetch("/")',
    ADVANCE,
    2,
  ],
  "an endless chain": ["", 'for (;;) await kv.get(["a"])', ADVANCE, 2],
  "a partition": ['remote.partition("asia-southeast1")', "", ADVANCE, 1],
  "a handle that is closed first": ["", "", `${ADVANCE}; kv.close()`, 2],
  "a routing that is disposed first": ["", "", `${ADVANCE}; routing[Symbol.dispose]()`, 2],
} as const;

test.for(RUNTIMES.flatMap((runtime) => Object.entries(CASES).map((it) => [runtime, ...it] as const)))(
  "%s: the last tick does not fail the test: %s",
  async ([runtime, , [setup, between, end, steps]]) => {
    const program = `let result = 0;
      const ended = Promise.withResolvers();
      {
        await using remote = await createCluster("deploy");
        ${setup};
        const routing = routeOpenKv(remote, { region: "asia-southeast1", virtualTime: true }), kv = await Deno.openKv();
        setInterval(async () => {
          try {
            result++; await kv.set(["a"], 1);
            result++; ${between}; await kv.set(["a"], 2);
            result++;
          } finally { ended.resolve(); }
        }, 60_000);
        ${end};
      }
      ${setup.includes("new Promise(() => {})") ? "" : "await ended.promise;"}
      ${CLOSED}`;
    const { result } = await runTest(runtime, program, 'import files from "node:fs/promises";');
    expect(result).toBe(steps);
  },
);

test.for(RUNTIMES)(
  "%s: a teardown gets the error of the last tick, and other rejections are still reported",
  async (runtime) => {
    const program = `const result = [];
    process.on("unhandledRejection", (error) => result.push("unhandled " + (error.code ?? error.name)));
    process.on("warning", ({ name }) => result.push(name));
    routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv();
    cluster.pause("local");
    let tick;
    setInterval(() => (tick = (async () => void (await kv.get(["a"])))()), 1_000);
    await cluster.advance(1_000);
    await cluster.close(); ${CLOSED};
    result.push(await tick.catch(() => "rejected"));
    void Promise.reject(new RangeError()); ${CLOSED};
    void (async () => await kv.get(["a"]))(); ${CLOSED}`;
    expect((await runTest(runtime, program)).result).toEqual([
      "rejected",
      "unhandled RangeError",
      "unhandled cluster_not_found",
    ]);
  },
);

test.for(RUNTIMES)("%s: a close hides neither the last tick's own error nor a later mistake", async (runtime) => {
  const program = `const result = [];
    process.on("unhandledRejection", (error) => result.push(error.code ?? error.name));
    routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv();
    setInterval(async () => { await kv.set(["a"], 1); await files.readFile("missing"); }, 1_000);
    await cluster.advance(1_000);
    await cluster.close();
    void (async () => await kv.get(["a"]))(); ${CLOSED}`;
  const { result } = await runTest(runtime, program, 'import files from "node:fs/promises";');
  expect(result).toEqual(["ENOENT", "cluster_not_found"]);
});

test.for(RUNTIMES)("%s: timers work at once after a close that is not awaited", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [];
    let tick;
    setInterval(() => (tick = kv.set(["a"], 1).then(() => sleep(10)).then(() => "tick")), 1_000);
    await cluster.advance(1_000);
    const closed = cluster.close();
    globalThis.fetch = async () => new Response("the next test's stub");
    await sleep(10);
    await closed;
    result.push(await tick, await text("data:,real"))`;
  expect((await runTest(runtime, program)).result).toEqual(["tick", "the next test's stub"]);
});

test.for(
  RUNTIMES.flatMap(
    (runtime) =>
      [
        [runtime, 500, true],
        [runtime, 2_000, false],
      ] as const,
  ),
)(
  "%s: a last tick that sleeps %i ms does not write to the next test's cluster; it ends within the close: %s",
  async ([runtime, sleepMs, ends]) => {
    const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), realSleep = (await import("node:timers/promises")).setTimeout;
    let hasEnded = false;
    setInterval(async () => {
      try { await kv.set(["a"], 1); await sleep(${sleepMs}); await kv.set(["a"], 2); } finally { hasEnded = true; }
    }, 1_000);
    const next = await createCluster("local");
    await cluster.advance(1_000);
    await cluster.close();
    const result = [hasEnded];
    routeOpenKv(next);
    await realSleep(${sleepMs} + 100);
    result.push((await kv.get(["a"])).value)`;
    expect((await runTest(runtime, program)).result).toEqual([ends, null]);
  },
);

test.for(RUNTIMES)("%s: a poller gets one more run, and none on the next test's cluster", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), realSleep = (await import("node:timers/promises")).setTimeout;
    let runs = 0;
    const poll = async () => { runs++; await kv.set(["a"], 1).catch(() => {}); setTimeout(poll, 500); };
    const next = await createCluster("local");
    setTimeout(poll, 1_000);
    await cluster.advance(1_000);
    await cluster.close();
    routeOpenKv(next);
    await realSleep(600);
    const result = [runs, (await kv.get(["a"])).value]`;
  expect((await runTest(runtime, program)).result).toEqual([2, null]);
});

test.for(RUNTIMES)("%s: a close does not wait for a timeout that the last tick has cleared", async (runtime) => {
  const program = `const realTimeout = setTimeout, result = [];
    routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv();
    setInterval(async () => {
      await kv.get(["a"]);
      realTimeout(() => result.push("due"), 1_899);
      const timeout = setTimeout(() => {}, 1_900);
      await kv.get(["a"]).finally(() => clearTimeout(timeout));
    }, 1_000);
    await cluster.advance(1_000);
    await cluster.close()`;
  expect((await runTest(runtime, program)).result).toEqual([]);
});

test.for([
  ["a listener", "void kv.listenQueue(handle)", "kv.enqueue(value)"],
  [
    "a watch",
    'void (async () => { for await (const [{ value }] of kv.watch([["w"]])) value && handle(value); })()',
    'kv.set(["w"], value)',
  ],
])("%s gets nothing after the last tick's sleep, and continues on the next cluster", async ([, consume, send]) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [], handle = (value) => result.push(value), send = (value) => ${send};
    ${consume};
    setInterval(async () => { await kv.get(["a"]); await sleep(200); await send("tick"); await kv.get(["a"]); }, 1_000);
    await cluster.advance(1_000);
    await cluster.close();
    const next = await createCluster("local");
    routeOpenKv(next, { virtualTime: true });
    await send("next");
    await next.advance(1_000)`;
  expect((await runTest("node", program)).result).toEqual(["next"]);
});

test.for(["node --test", "deno test -A --no-check"])(
  "%s passes and exits, with a job that is cut off and one that schedules its next run",
  async (command) => {
    using project = new Project({
      "user.test.mjs": `import { createCluster, routeOpenKv } from "kvorum/testing";
      import nodeTest from "node:test";
      const test = globalThis.Deno?.test ?? nodeTest;
      for (const region of ["us-east4", "asia-southeast1"]) {
        test(region, async () => {
          await using cluster = await createCluster("deploy");
          routeOpenKv(cluster, { region, virtualTime: true });
          using kv = await Deno.openKv();
          cluster.partition("asia-southeast1");
          const run = async () => { await kv.set(["a"], 1); setTimeout(run, 3_600_000); };
          setTimeout(run, 60_000);
          await cluster.advance(60_000);
        });
      }`,
    }).install();
    const { exitCode, stdout, stderr } = await project.run([...command.split(" "), "user.test.mjs"]);
    expect([exitCode, stdout], stderr).toEqual([0, expect.stringMatching(/pass 2|2 passed/)]);
  },
);

test("no timer fires and no wait ends while a close lets a call finish", async () => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [];
    cluster.pause("local");
    setInterval(() => (result.push("tick"), kv.set(["a"], 1)), 1_000);
    void cluster.until(() => false, 2_000);
    await cluster.advance(1_000);
    await cluster.close(); ${CLOSED}`;
  expect(await runTest("node", program)).toEqual({ result: ["tick"], warnings: [] });
});

test.for([
  ["at once", "", ""],
  ["after a wait", "", "await cluster.advance(100)"],
  ["after a sleep", "await sleep(10)", ""],
  ["after a sleep and a wait", "await sleep(10)", "await cluster.advance(100)"],
])("the test's own call fails at a close %s", async ([, before, after]) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    cluster.pause("local"); ${before};
    const call = cluster.client("local").get(["a"]).catch(({ name }) => name); ${after};
    await cluster.close();
    const result = await call`;
  expect((await runTest("node", program)).result).toBe("BadResource");
});

test("a listener whose handler's call failed at a close continues on the next cluster", async () => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [];
    void kv.listenQueue(async (message) => {
      result.push(message);
      cluster.closing.aborted || cluster.pause("local");
      await kv.set(["last"], message);
    });
    await kv.enqueue("first", { delay: 1_000 });
    await cluster.advance(2_000);
    await cluster.close();
    const next = await createCluster("local");
    routeOpenKv(next, { virtualTime: true });
    await kv.enqueue("second");
    await next.advance(1_000)`;
  expect((await runTest("node", program)).result).toEqual(["first", "second"]);
});

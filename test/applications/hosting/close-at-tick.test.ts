// A close cancels the timers and fails the calls of the last tick, and nothing of it remains. An unhandled rejection would end these
// programs without a result.
import { expect, test } from "vitest";
import { Project, RUNTIMES } from "./project.ts";
import { runTest } from "./run-test.ts";

const ADVANCE = "await remote.advance(60_000)";
const CLOSED = "await new Promise((resolve) => setImmediate(resolve))";

const SET = 'await kv.set(["a"], 1)';

/** The cluster's options, the tick's work, and the end of the test. */
const CASES = {
  "await using": ["", SET, ADVANCE],
  "close()": ["", SET, `${ADVANCE}; await remote.close()`],
  "two closes at once": ["", SET, `${ADVANCE}; await Promise.all([remote.close(), remote.close()])`],
  "a tick during a call of the test": ["", SET, 'await remote.advance(59_990); await kv.get(["a"])'],
  "a tick that cleans up": ["", `try { ${SET}; } finally { await kv.delete(["a"]); }`, ADVANCE],
  "a tick that cleans up a file": ["", `try { ${SET}; } finally { await files.stat("."); }`, ADVANCE],
  "a tick that wraps its error": ["", `${SET}.catch((cause) => { throw new Error("job", { cause }); })`, ADVANCE],
  "a partition": ["", `remote.partition("asia-southeast1"); ${SET}`, ADVANCE],
  "a handle that is closed first": ["", SET, `${ADVANCE}; kv.close()`],
  "a routing that is disposed first": ["", SET, `${ADVANCE}; routing[Symbol.dispose]()`],
  "a cluster on real time": ['time: "real"', SET, "void tick()"],
} as const;

test.for(RUNTIMES)("%s: the last tick's call fails, and does not fail the test", async (runtime) => {
  const cases = Object.entries(CASES).map(
    ([name, [options, work, end]]) => `{
      const ended = Promise.withResolvers();
      {
        await using remote = await createCluster("deploy", { ${options} });
        const routing = routeOpenKv(remote, { region: "asia-southeast1", virtualTime: true }), kv = await Deno.openKv();
        const tick = async () => {
          try { ${work}; ended.resolve("finished"); } catch (error) { ended.resolve("failed"); throw error; }
        };
        setInterval(tick, 60_000);
        ${end};
      }
      result["${name}"] = await ended.promise;
      ${CLOSED};
    }`,
  );
  const program = `const result = {}; ${cases.join("")}`;
  const { result } = await runTest(runtime, program, 'import files from "node:fs/promises";');
  expect(result).toEqual(Object.fromEntries(Object.keys(CASES).map((name) => [name, "failed"])));
});

test.for(RUNTIMES)("%s: a client that `using` closes just before its cluster fails no test", async (runtime) => {
  const program = `const result = [];
    {
      await using remote = await createCluster("local");
      routeOpenKv(remote, { virtualTime: true });
      using kv = remote.client("local");
      setInterval(() => kv.set(["a"], 1).finally(() => result.push("ended")), 60_000);
      ${ADVANCE};
    }
    ${CLOSED}`;
  expect((await runTest(runtime, program)).result).toEqual(["ended"]);
});

test.for(RUNTIMES)("%s: a tick finishes if the test advances a little further", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv();
    let result;
    setInterval(async () => (result = (${SET}).ok), 60_000);
    await cluster.advance(61_000);
    await cluster.close()`;
  expect((await runTest(runtime, program)).result).toBe(true);
});

test("a job that sleeps at a close never resumes, unless the test advances past its sleep", async () => {
  const program = `const result = [];
    for (const waitMs of [60_000, 61_000]) {
      let isRunning = false;
      const job = async () => { isRunning = true; try { await sleep(500); } finally { isRunning = false; } };
      const remote = await createCluster("local");
      routeOpenKv(remote, { virtualTime: true });
      setInterval(job, 60_000);
      await remote.advance(waitMs);
      await remote.close();
      result.push(isRunning);
    }`;
  expect((await runTest("node", program)).result).toEqual([true, false]);
});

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
    setInterval(() => kv.set(["a"], 1).catch(() => { throw new RangeError(); }), 1_000);
    await cluster.advance(1_000);
    await cluster.close();
    void (async () => await kv.get(["a"]))(); ${CLOSED}`;
  expect((await runTest(runtime, program)).result).toEqual(["RangeError", "cluster_not_found"]);
});

test.for(RUNTIMES)("%s: timers work at once after a close that is not awaited", async (runtime) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [];
    let tick;
    setInterval(() => (tick = kv.set(["a"], 1).catch(({ name }) => name)), 1_000);
    await cluster.advance(1_000);
    const closed = cluster.close();
    globalThis.fetch = async () => new Response("the next test's stub");
    await sleep(10);
    await closed;
    result.push(await tick, await text("data:,real"))`;
  expect((await runTest(runtime, program)).result).toEqual(["BadResource", "the next test's stub"]);
});

test.for(RUNTIMES)(
  "%s: a poller that catches its error has the cluster's date and the stub, and does not reach the next test",
  async (runtime) => {
    const program = `const result = [], url = await serve((path) => void result.push("real " + path));
    const next = await createCluster("local");
    routeOpenKv(cluster, { virtualTime: true });
    globalThis.fetch = async (url) => (result.push("stub " + new URL(url).pathname), new Response());
    const kv = await Deno.openKv(), startMs = Date.now();
    const poll = async () => {
      await kv.set(["a"], 1).catch(({ name }) => (result.push(name, Date.now() - startMs), text(url + "/alert")));
      setTimeout(poll, 1);
    };
    setTimeout(poll, 1_000);
    await cluster.advance(1_000);
    await cluster.close();
    routeOpenKv(next);
    await sleep(1);
    await text(url + "/next");
    result.push((await kv.get(["a"])).value)`;
    expect((await runTest(runtime, program)).result).toEqual(["BadResource", 1_000, "stub /alert", "real /next", null]);
  },
);

test.for(RUNTIMES)("%s: the reaction to a close has the stub after the routing is disposed", async (runtime) => {
  const program = `const routing = routeOpenKv(cluster, { virtualTime: true }), kv = await Deno.openKv();
    globalThis.fetch = async () => new Response("stub");
    const reaction = kv.set(["a"], 1).catch(() => text("data:,real"));
    routing[Symbol.dispose]();
    await cluster.close();
    const result = [await reaction, await text("data:,real")]`;
  expect((await runTest(runtime, program)).result).toEqual(["stub", "real"]);
});

test.for(RUNTIMES)("%s: a job that wakes the test sends no real request after the test's end", async (runtime) => {
  const program = `const result = [], url = await serve((path) => void result.push("real " + path));
    {
      await using remote = await createCluster("local");
      routeOpenKv(remote, { virtualTime: true });
      const notified = Promise.withResolvers();
      globalThis.fetch = async (url) => (result.push("stub " + new URL(url).pathname), notified.resolve(), new Response());
      setTimeout(async () => { await text(url + "/1"); await text(url + "/2"); await sleep(1); await text(url + "/3"); }, 1_000);
      await notified.promise;
    }
    await sleep(1);
    await text(url + "/next")`;
  expect((await runTest(runtime, program)).result).toEqual(["stub /1", "stub /2", "real /next"]);
});

test.for([
  ["a listener", "void kv.listenQueue(handle)", "kv.enqueue(value)"],
  [
    "a watch",
    'void (async () => { for await (const [{ value }] of kv.watch([["w"]])) value && handle(value); })()',
    'kv.set(["w"], value)',
  ],
])("%s gets nothing of the last tick, and continues on the next cluster", async ([, consume, send]) => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [], handle = (value) => result.push(value), send = (value) => ${send};
    ${consume};
    setInterval(() => kv.get(["a"]).finally(() => send("tick")), 1_000);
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

test("no timer fires and no wait ends during a close", async () => {
  const program = `routeOpenKv(cluster, { virtualTime: true });
    const kv = await Deno.openKv(), result = [];
    cluster.pause("local");
    setInterval(() => (result.push("tick"), kv.set(["a"], 1)), 1_000);
    void cluster.until(() => false, 2_000);
    await cluster.advance(1_000);
    await cluster.close(); ${CLOSED}`;
  expect(await runTest("node", program)).toEqual({ result: ["tick"], warnings: [] });
});

test("the test's own call fails at a close, also on a cluster without a routing", async () => {
  const program = `const kv = cluster.client("local");
    void kv.set(["a"], 1);
    const call = kv.get(["a"]).catch(({ name }) => name);
    await cluster.close(); ${CLOSED};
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

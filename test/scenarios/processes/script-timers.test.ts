// Every timer and clock of Node's documentation, in a script on virtual time and in plain Node. Each gives what Node gives, or the
// manual lists it as not following the run's clock. Real durations are only compared by their order, or from below.
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

/** On virtual time it takes no real time, so a real clock cannot be mistaken for the run's. */
const LONG_MS = 30_000;

const CASES = `
import os from "node:os";
import { createHistogram } from "node:perf_hooks";
import timers from "node:timers";
import promises, { scheduler, setImmediate as immediate, setInterval as every, setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";

const labels = () => {
  const { log } = console;
  let text = "";
  console.log = (...parts) => (text = parts[2]);
  console.timeLog("t");
  console.log = log;
  return Number.parseFloat(text) * (/\\ds$/.test(text) ? 1000 : 1);
};
const time = new Intl.DateTimeFormat("en", { minute: "numeric", second: "numeric", hour: "numeric", hourCycle: "h23", fractionalSecondDigits: 3, timeZone: "UTC" });
const histogram = createHistogram();
const clocks = {
  "Date.now()": () => Date.now(),
  "new Date()": () => new Date().getTime(),
  "performance.now()": () => performance.now(),
  "performance.mark()": () => performance.mark("m").startTime,
  "performance.measure()": () => performance.measure("since", "start").duration,
  "process.hrtime()": () => process.hrtime()[0] * 1e3 + process.hrtime()[1] / 1e6,
  "process.hrtime.bigint()": () => Number(process.hrtime.bigint()) / 1e6,
  "process.uptime()": () => process.uptime() * 1e3,
  "os.uptime()": () => os.uptime() * 1e3,
  "console.time()": labels,
  "Event.timeStamp": () => new Event("e").timeStamp,
  "File.lastModified": () => new File([], "f").lastModified,
  "Intl.DateTimeFormat": () => time.format().split(":").reduce((sum, part) => sum * 60 + Number(part), 0) * 1e3,
  "recordDelta()": () => (histogram.recordDelta(), histogram.max / 1e6),
};

const waits = {
  setTimeout: (ms) => new Promise((done) => globalThis.setTimeout(done, ms)),
  setInterval: (ms) => new Promise((done) => { const timer = setInterval(() => done(clearInterval(timer)), ms); }),
  "timers.setTimeout": (ms) => new Promise((done) => timers.setTimeout(done, ms)),
  "timers.setInterval": (ms) => new Promise((done) => { const timer = timers.setInterval(() => done(timers.clearInterval(timer)), ms); }),
  "promises.setTimeout": (ms) => promises.setTimeout(ms),
  "promises.setInterval": async (ms) => { for await (const _ of every(ms)) break; },
  "scheduler.wait": (ms) => scheduler.wait(ms),
  "promisify(setTimeout)": (ms) => promisify(setTimeout)(ms),
  "AbortSignal.timeout": (ms) => Promise.all([pause(ms - 1), new Promise((done) => { const keep = setInterval(() => {}, ms); AbortSignal.timeout(ms).onabort = () => done(clearInterval(keep)); })]),
};

const immediates = {
  setImmediate: () => new Promise((done) => setImmediate(done)),
  "timers.setImmediate": () => new Promise((done) => timers.setImmediate(done)),
  "promises.setImmediate": () => immediate(),
  "scheduler.yield": () => scheduler.yield(),
  "promisify(setImmediate)": () => promisify(setImmediate)(),
};

/** What fires within 60 ms, in order. */
const fired = async (start) => { const log = []; await start((what) => void log.push(what)); await pause(60); return log; };
const errorOf = (promise) => promise.then(() => "resolved", (error) => [error.name, error.code]);
const behaviours = {
  order: () => fired((log) => { setTimeout(log, 20, "later"); setImmediate(log, "immediate"); queueMicrotask(() => log("microtask")); setImmediate(log, "second"); }),
  cleared: () => fired((log) => { clearTimeout(setTimeout(log, 1, "timeout")); clearTimeout(+setTimeout(log, 1, "by id")); clearImmediate(setImmediate(log, "immediate")); timers.clearImmediate(timers.setImmediate(log, "module")); }),
  closed: () => fired((log) => { setTimeout(log, 1, "close").close(); setInterval(log, 1, "dispose")[Symbol.dispose](); setImmediate(log, "immediate")[Symbol.dispose](); }),
  refreshed: () => fired(async (log) => { const [done, gone] = [setTimeout(log, 1, "twice"), setTimeout(log, 1, "never")]; clearTimeout(gone); await pause(20); done.refresh(); gone.refresh(); }),
  references: () => [setTimeout(() => {}, 1), setImmediate(() => {})].map((timer) => [timer.hasRef(), timer.unref().hasRef(), timer.ref().hasRef()]),
  "odd delays": () => fired((log) => [0, -1, NaN, "2"].forEach((delay) => setTimeout(log, delay, String(delay)))),
  values: () => Promise.all([pause(1, "a"), immediate("b")]),
  aborted: () => Promise.all([pause(1, 0, { signal: AbortSignal.abort() }), immediate(0, { signal: AbortSignal.abort() }), every(1, 0, { signal: AbortSignal.abort() }).next()].map(errorOf)),
  "aborted later": () => { const it = new AbortController(); const all = [pause(9e3, 0, it), immediate(0, it), every(9e3, 0, it).next()].map(errorOf); it.abort(); return Promise.all(all); },
  "missed ticks follow at once": async () => { const ticks = every(10); await ticks.next(); await pause(200); const winner = await Promise.race([ticks.next().then(() => "tick"), immediate("immediate")]); await ticks.return(); return winner; },
};

export async function observe(waitMs) {
  const found = { clocks: {}, waits: {}, immediates: {}, behaviours: {} };
  performance.mark("start");
  console.time("t");
  const starts = Object.values(clocks).map((clock) => clock());
  await pause(waitMs);
  Object.entries(clocks).forEach(([name, clock], i) => (found.clocks[name] = clock() - starts[i]));
  const timed = async (wait) => { const start = performance.now(); await wait(waitMs); return performance.now() - start; };
  await Promise.all(Object.entries(waits).map(async ([name, wait]) => (found.waits[name] = await timed(wait))));
  for (const [name, wait] of Object.entries(immediates)) found.immediates[name] = await timed(async () => { for (let n = 0; n < 50; n++) await wait(); });
  for (const [name, behave] of Object.entries(behaviours)) found.behaviours[name] = await behave();
  return JSON.stringify(found);
}`;

type Found = Record<"clocks" | "waits" | "immediates", Record<string, number>> & { behaviours: unknown };

test("scripts: every timer and clock of Node follows the run's clock, or the manual lists it", async () => {
  await using workplace = new Workplace();
  const write = (name: string, text: string) => writeFileSync(join(workplace.directory, name), text);
  write("cases.mjs", CASES);
  write("real.mjs", 'import { observe } from "./cases.mjs"; console.log(await observe(100));');
  write(
    "sim.mjs",
    `import { writeFileSync } from "node:fs"; import { defineScenario } from "kvorum/scenario"; import { observe } from "./cases.mjs";
    export const scenario = defineScenario({ name: "t", topology: "local", duration: "1s" }, async () => writeFileSync("sim.json", await observe(${LONG_MS})));`,
  );
  const { stdout } = await promisify(execFile)(process.execPath, ["real.mjs"], { cwd: workplace.directory });
  const { exitCode, stdout: output } = await workplace.run("run", "sim.mjs", "--on", "sim");
  expect(exitCode, output).toBe(0);
  const real: Found = JSON.parse(stdout);
  const sim: Found = JSON.parse(readFileSync(join(workplace.directory, "sim.json"), "utf8"));

  // In Node, each of them does measure the wait. The operating system's uptime has a resolution of 10 ms.
  expect(Object.entries({ ...real.clocks, ...real.waits }).filter(([, ms]) => !(Math.abs(ms) >= 80))).toEqual([]);
  expect(sim.behaviours).toEqual(real.behaviours);
  expect(Object.entries(sim.waits).filter(([, ms]) => Math.abs(ms - LONG_MS) > 1)).toEqual([]);
  expect(Object.entries(sim.immediates).filter(([, ms]) => !(ms > 0 && ms < 1))).toEqual([]);
  const manual = readFileSync(new URL("../../../docs/reference/application-code.md", import.meta.url), "utf8");
  const listed = /These keep the real time: .*/.exec(manual)?.[0] ?? "";
  const names = Object.keys(sim.clocks);
  expect(names.filter((name) => Math.abs((sim.clocks[name] ?? 0) - LONG_MS) > 1)).toEqual(
    names.filter((name) => listed.includes(`\`${name}\``)),
  );
});

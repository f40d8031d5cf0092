// `node test/applications/races/measure.ts [case … | memory]`: the measurements of docs/internals/stress-tests.md, one line per case.
import { execFileSync } from "node:child_process";
import { mustExist } from "@kvorum/base";
import { explore, type World } from "@kvorum/races";
import { ASSERTED_SPECIMENS } from "./asserted-specimens.ts";

const CASES = ["stack", "overflow", "removed", "cart", "feed", "resent transfer", "memory"];
const COLD_SCHEDULES = 1_000;
const WARM_UP_SCHEDULES = 5_000;
const WARM_SCHEDULES = 3_000;
/** By the first of these runs, the queue of schedules has reached its limit. */
const HEAP_SAMPLE_RUNS = [3_000, 30_000];

const names = process.argv.length > 2 ? process.argv.slice(2) : CASES;
for (const name of names) {
  if (globalThis.gc === undefined) {
    // A process per case, so that none profits from code that was compiled for another.
    execFileSync(process.execPath, ["--expose-gc", import.meta.filename, name], { stdio: "inherit" });
  } else {
    process.stdout.write(`${name} ${JSON.stringify(await (name === "memory" ? measureHeap() : measureRates(name)))}\n`);
  }
}

async function measureRates(name: string): Promise<object> {
  const coldPerCpuSecond = await measureRate(name, COLD_SCHEDULES);
  await measureRate(name, WARM_UP_SCHEDULES - COLD_SCHEDULES);
  return { coldPerCpuSecond, warmPerCpuSecond: await measureRate(name, WARM_SCHEDULES) };
}

/** Repeats whole searches, since some are exhaustive after a few schedules. Counts the CPU time of all threads. */
async function measureRate(name: string, schedulesMin: number): Promise<number> {
  const before = process.cpuUsage();
  let schedules = 0;
  while (schedules < schedulesMin) {
    schedules += (await explore((world) => runTwin(name, world), { faults: ASSERTED_SPECIMENS[name]?.faults })).runs;
  }
  const { user, system } = process.cpuUsage(before);
  return Math.round(schedules / ((user + system) / 1e6));
}

async function measureHeap(): Promise<object> {
  const heapMegabytesByRun: Record<number, number> = {};
  let runs = 0;
  const test = (world: World): Promise<void> => {
    if (HEAP_SAMPLE_RUNS.includes(++runs)) {
      globalThis.gc?.();
      const { heapUsed, arrayBuffers } = process.memoryUsage();
      heapMegabytesByRun[runs] = Math.round((heapUsed + arrayBuffers) / 1e5) / 10;
    }
    return runTwin("stack", world);
  };
  await explore(test, { runs: Math.max(...HEAP_SAMPLE_RUNS) });
  return { heapMegabytesByRun };
}

/** The corrected twin, because a bug would end the search. */
function runTwin(name: string, world: World): Promise<void> {
  const { test } = mustExist(ASSERTED_SPECIMENS[name], `a case named ${name}`);
  return test(world, { isFixed: true, pad: async () => undefined });
}

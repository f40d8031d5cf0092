import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Compared, compare, type System } from "./compare.ts";
import { parseStat } from "./cpu-time.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Systems whose client and server are charged a fixed CPU time per run. */
function createMachine() {
  const cpuMs: number[] = [];
  const events: string[] = [];
  const charge = (pid: number, ms: number): void => {
    cpuMs[pid] = (cpuMs[pid] ?? 0) + ms;
  };
  const system = (
    name: string,
    cost: { clientMs: number; serverMs: number; operations: number[] },
  ): System<string> => ({
    name,
    start: async (stack) => {
      const client = cpuMs.push(5_000, 7_000) - 2;
      stack.defer(() => void events.push(`stop ${name}`));
      return {
        pids: () => [client, client + 1],
        prepare: async () => charge(client + 1, 999),
        run: async (task) => {
          events.push(`${name} ${task}`);
          charge(client, cost.clientMs);
          setTimeout(() => charge(client + 1, cost.serverMs), 50);
          return cost.operations.shift() ?? 1;
        },
      };
    },
  });
  const run = async (interfaces: readonly System<string>[], peer: System<string>, only: RegExp): Promise<Compared> => {
    const features = ["get", "set"].map((name) => ({ name, task: name }));
    const readCpuMs = (pids: readonly number[]): number => pids.reduce((sum, pid) => sum + (cpuMs[pid] ?? 0), 0);
    const compared = compare({ interfaces, peer, features }, { quick: false, only, readCpuMs, onProgress: () => {} });
    await vi.runAllTimersAsync();
    return await compared;
  };
  return { system, run, events };
}

test("compare: a result is the CPU time of client and servers per operation, with deferred work and without the warm-up", async () => {
  const { system, run, events } = createMachine();
  const sdk = system("sdk", { clientMs: 200, serverMs: 100, operations: [1, 1, 1, 100, 200, 300, 600] });
  const other = system("other", { clientMs: 1, serverMs: 1, operations: [] });
  const etcd = system("etcd", { clientMs: 300, serverMs: 100, operations: [1, 1, 100, 100] });
  expect(await run([sdk, other], etcd, /sdk.*set/)).toEqual({
    rows: [{ name: "sdk / etcd: set", unit: "µs", value: 1_000, floor: 4_000, ratio: 0.25 }],
    skipped: [],
  });
  expect(events.join()).toBe(
    `sdk set,sdk set,sdk set,etcd set,etcd set,${"sdk set,sdk set,etcd set,".repeat(2)}stop etcd,stop sdk`,
  );
});

test("compare: a missing peer leaves rows without a ratio, a missing interface leaves none, and both are reported", async () => {
  const { system, run } = createMachine();
  const missing = (name: string): System<string> => ({ name, start: async () => `no ${name}` });
  const sdk = system("sdk", { clientMs: 500, serverMs: 1, operations: [] });
  expect(await run([sdk, missing("Deno")], missing("etcd"), /get/)).toEqual({
    rows: [{ name: "sdk / etcd: get", unit: "µs", value: 501_000, floor: null, ratio: null }],
    skipped: ["no etcd", "no Deno"],
  });
});

test("parseStat: adds user and system time, whatever the command is called", () => {
  const line = "42 (a) b (c) S 1 42 42 0 -1 4194304 900 80 7 6 120 35 4 1 20 0 11 0 5000";
  expect(parseStat(line)).toEqual({ ownMs: 1_550, childrenMs: 50 });
});

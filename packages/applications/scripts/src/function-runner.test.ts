import { mustExist } from "@kvorum/base";
import type { Call, Task } from "@kvorum/script-host";
import { expect, test } from "vitest";
import { FunctionRunner } from "./function-runner.ts";

/** Runs one operation in "asia", while the primary region is "us". */
async function runOperation(work: (task: Task) => unknown) {
  const counts = { succeeded: 0, failed: 0 };
  const tasks: Task[] = [];
  const runner = new FunctionRunner({
    clock: { nowMs: () => 1 },
    recorder: {
      originAtMs: 0,
      isRecorded: () => true,
      record: ({ operations }: { operations: number }) => {
        counts.succeeded += operations;
      },
      failed: () => counts.failed++,
    },
    host: {
      run: (task: Task, hosted: () => unknown) => {
        tasks.push(task);
        return hosted();
      },
    },
    calls: { ended: () => {} },
    open: async () => ({ kv: () => {}, route: {} }),
    copies: new Map(),
    primaryRegion: () => "us",
    onUncaught: () => {},
  } as never);
  const client = await runner.openClient({ name: "work", region: "asia" } as never);
  await client.run(0, async () => work(mustExist(tasks[0], "the task")));
  return { counts, task: mustExist(tasks[0], "the task"), operation: runner.records[0]?.operations[0] };
}

test.for<[string, number, (task: Task) => unknown]>([
  ["returns status 499", 0, () => new Response(null, { status: 499 })],
  ["returns status 500", 1, () => new Response(null, { status: 500 })],
  ["returns status 500 from inject", 1, () => ({ statusCode: 500, headers: {} })],
  ["returns its own object with a status", 0, () => ({ status: 500 })],
  ["returns after a real wait", 1, (task) => task.discard?.({ text: "a socket", place: null } as never)],
])("FunctionRunner: an operation that %s is %i failures", async ([, failed, work]) => {
  expect((await runOperation(work)).counts).toEqual({ succeeded: 1 - failed, failed });
});

test("FunctionRunner: exceptions after the return turn one success into one failure", async () => {
  const { counts, task } = await runOperation(() => {});
  task.fail(new Error("first"));
  task.fail(new Error("second"));
  expect(counts).toEqual({ succeeded: 0, failed: 1 });
});

test.for([
  ["asia", null, 1],
  ["asia", "us", 1],
  ["asia", "eu", 0],
  ["us", "us", 0],
] as const)(
  "FunctionRunner: a call from %s that is served in %s is %i round trips to the primary",
  async ([region, servedIn, expected]) => {
    const call = { region, servedIn, intendedAtMs: 0, endedAtMs: 1, code: null, versionstamp: null } as Call;
    expect((await runOperation((task) => task.calls.ended(call))).operation?.roundTrips).toBe(expected);
  },
);

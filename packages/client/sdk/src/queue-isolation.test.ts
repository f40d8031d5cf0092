// A job that ends its worker, on a real replica and virtual time. Closing the client stands for the end of its process.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { QUEUE_ISOLATION_MS } from "./limits.ts";
import { pause } from "./remote/polling.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";
import { openMemoryKv } from "./testing/open-memory-kv.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const work = (durationMs: number) => pause(durationMs, new AbortController().signal);

/** Restarts the worker whenever a job calls `crash`. What the jobs of an ended worker do afterwards is ignored. */
function supervise(run: (job: string, crash: () => void) => Promise<unknown>, listeners = 1) {
  const { kv, submitter } = openMemoryKv();
  const [started, done]: [string[], string[]] = [[], []];
  let stop = (): void => undefined;
  const start = (): void => {
    const worker = openMemoryKv({ submitter: new MemorySubmitter(submitter.store) }).kv;
    let isAlive = true;
    stop = () => worker.close();
    const crash = (): void => {
      if (isAlive) {
        isAlive = false;
        worker.close();
        start();
      }
    };
    const handle = async (job: string) => {
      started.push(job);
      await run(job, crash);
      void (isAlive && done.push(job));
    };
    for (let listener = 0; listener < listeners; listener++) {
      void worker.listenQueue(handle);
    }
  };
  const enqueue = async (jobs: readonly string[], backoffSchedule: number[] = []) => {
    const options = (job: string) => ({ backoffSchedule, keysIfUndelivered: [["lost", job]] });
    await jobs.reduce((write, job) => write.enqueue(job, options(job)), kv.atomic()).commit();
  };
  const lost = async () => (await Array.fromAsync(kv.list({ prefix: ["lost"] }))).map(({ value }) => value);
  start();
  return { started, done, enqueue, lost, [Symbol.dispose]: () => void [stop(), kv.close()] };
}

test.for([0, 2_500, 9_000])("a job that ends its worker after %i ms uses up only its own attempts", async (afterMs) => {
  using workers = supervise((job, crash) => (job.startsWith("bad") ? work(afterMs).then(crash) : work(afterMs + 500)));
  const healthy = Array.from({ length: 6 }, (_, index) => `job ${index}`);
  const bad = Array.from({ length: 9 }, (_, index) => `bad ${index}`);
  await workers.enqueue([...bad, ...healthy]);
  await vi.advanceTimersByTimeAsync(240_000);
  expect(workers.done).toEqual(healthy);
  expect(await workers.lost()).toEqual(bad);
});

test.for([
  [2, 0],
  [2, 2_500],
  [3, 9_000],
] as const)(
  "with %i listeners, a job that ends their process after %i ms costs no other job",
  async ([count, afterMs]) => {
    using workers = supervise(
      (job, crash) => (job.startsWith("bad") ? work(afterMs).then(crash) : work(afterMs + 500)),
      count,
    );
    const healthy = Array.from({ length: 6 }, (_, index) => `job ${index}`);
    await workers.enqueue(["bad 0", ...healthy, "bad 1"]);
    await vi.advanceTimersByTimeAsync(240_000);
    expect(workers.done.toSorted()).toEqual(healthy);
    expect(await workers.lost()).toEqual(["bad 0", "bad 1"]);
  },
);

test("an isolated job gets every attempt of its schedule, and no more", async () => {
  using workers = supervise(async (_, crash) => crash());
  await workers.enqueue(["bad"], [100, 100]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([workers.started.length, await workers.lost()]).toEqual([3 + 3, ["bad"]]);
});

test("an isolated job stops its listener neither behind a job that hangs, nor by waiting for another", async () => {
  const other = Promise.withResolvers<void>();
  let crashes = 0;
  using workers = supervise(async (job, crash) => {
    if (job === "waits" && crashes++ < 3) {
      crash();
    }
    await { waits: other.promise, hangs: new Promise(() => undefined) }[job];
    void (job === "other" && other.resolve());
  });
  await workers.enqueue(["waits"]);
  await vi.advanceTimersByTimeAsync(12_000);
  await workers.enqueue(["hangs"]);
  await vi.advanceTimersByTimeAsync(8_000);
  await workers.enqueue(["other"]);
  await vi.advanceTimersByTimeAsync(QUEUE_ISOLATION_MS);
  expect([workers.started, workers.done]).toEqual([["waits", "waits", "waits", "hangs", "waits"], []]);
  await vi.advanceTimersByTimeAsync(QUEUE_ISOLATION_MS);
  expect(workers.done.toSorted()).toEqual(["other", "waits"]);
});

test("an isolated job that throws is retried beside others, since it may depend on one", async () => {
  let crashes = 0;
  using workers = supervise(async (job, crash) => {
    if (job === "order" && crashes++ < 3) {
      crash();
    } else if (job === "order") {
      const repliesBefore = workers.done.length;
      await workers.enqueue(["reply"]);
      await work(2_000);
      if (workers.done.length === repliesBefore) {
        throw new Error("no reply");
      }
    }
  });
  using _ = vi.spyOn(console, "error").mockReturnValue();
  await workers.enqueue(["order"], [1_000, 1_000]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect([workers.done, await workers.lost()]).toEqual([["reply", "reply", "order"], []]);
});

test("an isolation ends with its job, although an earlier job still runs", async () => {
  let crashes = 0;
  using workers = supervise(async (job, crash) => {
    if (job === "isolated" && crashes++ < 3) {
      crash();
    }
    await (job === "hangs" ? new Promise(() => undefined) : undefined);
  });
  await workers.enqueue(["isolated"]);
  await vi.advanceTimersByTimeAsync(12_000);
  await workers.enqueue(["hangs"]);
  await vi.advanceTimersByTimeAsync(8_000);
  await workers.enqueue(["other"]);
  await vi.advanceTimersByTimeAsync(QUEUE_ISOLATION_MS);
  expect(workers.done).toEqual(["isolated", "other"]);
});

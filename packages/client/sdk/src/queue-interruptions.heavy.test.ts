// A job that ends its worker, on a real replica and virtual time. Closing the client stands for the end of its process.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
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

test.for([0, 2_500, 9_000])("a job that ends its worker after %i ms costs no other job", async (afterMs) => {
  using workers = supervise((job, crash) => (job.startsWith("bad") ? work(afterMs).then(crash) : work(afterMs + 500)));
  const healthy = Array.from({ length: 6 }, (_, index) => `job ${index}`);
  const bad = Array.from({ length: 9 }, (_, index) => `bad ${index}`);
  await workers.enqueue([...bad, ...healthy]);
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(workers.done.toSorted()).toEqual(healthy);
  expect(await workers.lost()).toEqual([]);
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
    await vi.advanceTimersByTimeAsync(3_600_000);
    expect(workers.done.toSorted()).toEqual(healthy);
    expect(await workers.lost()).toEqual([]);
  },
);

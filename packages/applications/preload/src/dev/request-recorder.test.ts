import type { Operation, Outcome } from "@kvorum/kv";
import type { CallEvent, RequestEvent } from "@kvorum/profile";
import { expect, test } from "vitest";
import { RequestRecorder } from "./request-recorder.ts";

const READ: Operation = { kind: "read", ranges: [], consistency: { level: "strong" }, timeoutMs: 1 };
const FAILED: Outcome = { kind: "failed", code: "unreachable", message: "", leader: null };

function createRecorder() {
  const events: (CallEvent | RequestEvent)[] = [];
  const recorder = new RequestRecorder((event) => events.push(event));
  const get = (frame: string, answered: Promise<unknown> = Promise.resolve()): Promise<Outcome> =>
    recorder.roundTrip(READ, { method: "get", session: {}, frames: () => [frame] }, () => answered.then(() => FAILED));
  return { events, recorder, get };
}

test("recorder: interleaved requests keep their own calls", async () => {
  const { events, recorder, get } = createRecorder();
  await Promise.all(
    Array.from({ length: 300 }, (_, i) =>
      recorder.record("queue", `${i}`, async () => {
        await get(`${i}`);
        await Promise.all([get(`${i}`), get(`${i}`)]);
      }),
    ),
  );
  expect(events.filter((event) => event.kind === "request")).toHaveLength(300);
  const calls = events.filter((event) => event.kind === "read");
  expect(calls).toHaveLength(900);
  expect(calls.map(({ origin }) => origin.name)).toEqual(calls.flatMap(({ frames }) => frames));
});

const summaryOf = (event: CallEvent | RequestEvent) => (event.kind === "request" ? "end" : event.origin.name);

test("recorder: a call that a request may wait for is unattributed, unless its line also runs without requests", async () => {
  const { events, recorder, get } = createRecorder();
  await get("timer.ts:1");
  const request = recorder.begin("http", "GET /");
  await get("timer.ts:1");
  await get("queue.ts:2");
  const outlasting = get("test.ts:3");
  recorder.end(request, { status: 200, failed: false });
  await outlasting;
  expect(events.map(summaryOf)).toEqual([
    "background timer.ts:1",
    "background timer.ts:1",
    "unattributed queue.ts:2",
    "background test.ts:3",
  ]);
});

test("recorder: a loop adopts each request that it takes up, but a handler keeps its own", async () => {
  const { events, recorder, get } = createRecorder();
  const [first, second] = [recorder.begin("http", "first"), recorder.begin("http", "second")];
  const handle = (request: typeof first) => {
    recorder.adopt(request);
    return get("app.ts:1");
  };
  await Promise.all([handle(first), handle(second), recorder.run(first, () => handle(second))]);
  expect(events.map(summaryOf)).toEqual(["first", "second", "first"]);
});

test("recorder: a request is reported after a call that it did not await, and later calls name it as their cause", async () => {
  const { events, recorder, get } = createRecorder();
  const answer = Promise.withResolvers<void>();
  let calls: Promise<unknown> | undefined;
  await recorder.record("cron", "job", () => {
    calls = get("first", answer.promise).then(() => get("second"));
  });
  expect(events).toEqual([]);
  answer.resolve();
  await calls;
  expect(events.map(summaryOf)).toEqual(["job", "end", "background second"]);
  expect(events.at(-1)).toMatchObject({ afterOriginId: 1 });
});

test("recorder: Server-Timing is a valid header of bounded size, whatever the files are called", async () => {
  const { recorder, get } = createRecorder();
  const request = recorder.begin("http", "GET /");
  const header = await recorder.run(request, async () => {
    for (let line = 0; line < 100; line++) {
      await get(`笔记\n"\\.ts:${line}`);
    }
    return request.timing.header() ?? "";
  });
  expect(new Headers({ header }).get("header")).toContain(String.raw`desc="1 x get strong ???\"\\.ts:0"`);
  expect(header).toContain("100 sequential round trips");
  expect(header.length).toBeLessThan(1_000);
});

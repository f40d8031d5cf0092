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
    recorder.roundTrip(READ, { method: "get", frames: () => [frame] }, () => answered.then(() => FAILED));
  return { events, recorder, get };
}

test("recorder: interleaved requests keep their own calls, and concurrent calls are one round trip", async () => {
  const { events, recorder, get } = createRecorder();
  await Promise.all(
    Array.from({ length: 300 }, (_, i) =>
      recorder.record("queue", `${i}`, async () => {
        await get(`${i}`);
        await Promise.all([get(`${i}`), get(`${i}`)]);
      }),
    ),
  );
  const requests = events.filter((event) => event.kind === "request");
  expect(requests).toHaveLength(300);
  for (const { requestId, name, roundTrips } of requests) {
    const frames = events.flatMap((event) =>
      event.kind === "read" && event.requestId === requestId ? event.frames : [],
    );
    expect({ frames, roundTrips }).toEqual({ frames: [name, name, name], roundTrips: 2 });
  }
});

test("recorder: a request is reported after a call that it did not await, and later calls belong to none", async () => {
  const { events, recorder, get } = createRecorder();
  const answer = Promise.withResolvers<void>();
  let calls: Promise<unknown> | undefined;
  await recorder.record("cron", "job", () => {
    calls = get("first", answer.promise).then(() => get("second"));
  });
  expect(events).toEqual([]);
  answer.resolve();
  await calls;
  expect(events.map(({ kind, requestId }) => [kind, requestId])).toEqual([
    ["read", 1],
    ["request", 1],
    ["read", null],
  ]);
});

test("recorder: Server-Timing is a valid header of bounded size, whatever the files are called", async () => {
  const { recorder, get } = createRecorder();
  const header = await recorder.begin("http", "GET /", async ({ timing }) => {
    for (let line = 0; line < 100; line++) {
      await get(`笔记\n"\\.ts:${line}`);
    }
    return timing.header() ?? "";
  });
  expect(new Headers({ header }).get("header")).toContain(String.raw`desc="1 x get strong ???\"\\.ts:0"`);
  expect(header).toContain("100 sequential round trips");
  expect(header.length).toBeLessThan(1_000);
});

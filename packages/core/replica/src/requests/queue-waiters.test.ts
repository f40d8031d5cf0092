import { createInstantMs, createWallMs, parseRegion, type WallMs } from "@kvorum/base";
import { expect, test } from "vitest";
import { TAKES_PROPOSED_MAX } from "../limits.ts";
import { QueueWaiters, type TakeOperation } from "./queue-waiters.ts";
import { Request } from "./request.ts";

const NOW = createInstantMs(500);
const WALL_NOW = createWallMs(10_000);
const READY = createWallMs(10_000);
const LATER = createWallMs(10_040);
const TAKE: TakeOperation = { kind: "queue", step: { kind: "take", messagesMax: 1 }, timeoutMs: 5000 };

function take(isConnected = () => true): Request {
  return new Request({
    isConnected,
    operation: TAKE,
    clientRegion: parseRegion("us-east4"),
    deadlineAtMs: createInstantMs(5000),
    fromPeer: false,
    onOutcome: () => undefined,
  });
}

function handlerWith(...requests: readonly Request[]) {
  const handler = new QueueWaiters();
  for (const request of requests) {
    handler.add(request, TAKE);
  }
  const looks: string[] = [];
  const ready = (at: WallMs | null) => (database: string) => {
    looks.push(database);
    return at;
  };
  return { handler, looks, ready };
}

test("QueueWaiters: a take waits until a message is due, and the state is read only once until it changes", () => {
  const request = take();
  const { handler, looks, ready } = handlerWith(request);
  expect(handler.takeReady(ready(LATER), WALL_NOW)).toEqual([]);
  expect(handler.takeReady(ready(LATER), WALL_NOW)).toEqual([]);
  expect(looks).toEqual([""]);
  expect(handler.wakeAtMs(WALL_NOW, NOW)).toBe(NOW + 40);
  expect(handler.takeReady(ready(LATER), LATER)).toEqual([request]);
});

test("QueueWaiters: a changed queue is read again", () => {
  const request = take();
  const { handler, ready } = handlerWith(request);
  expect(handler.takeReady(ready(null), WALL_NOW)).toEqual([]);
  expect(handler.wakeAtMs(WALL_NOW, NOW)).toBe(Number.POSITIVE_INFINITY);
  handler.changed(["elsewhere"]);
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual([]);
  handler.changed([""]);
  expect(handler.wakeAtMs(WALL_NOW, NOW)).toBe(NOW);
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual([request]);
});

test("QueueWaiters: a few waiters are proposed at once, oldest first, and the next as they complete", () => {
  const requests = Array.from({ length: TAKES_PROPOSED_MAX + 2 }, () => take());
  const { handler, ready } = handlerWith(...requests);
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual(requests.slice(0, TAKES_PROPOSED_MAX));
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual([]);
  expect(handler.wakeAtMs(WALL_NOW, NOW)).toBe(Number.POSITIVE_INFINITY);
  handler.remove(requests[0] as Request);
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual([requests[TAKES_PROPOSED_MAX]]);
});

test("QueueWaiters: a message is delivered to a connected client, however long another has waited", () => {
  const gone = take(() => false);
  const present = take();
  const { handler, ready } = handlerWith(gone, present);
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual([present]);
  expect(gone.answered).toBe(true);
});

test("QueueWaiters: a take that returned empty waits again", () => {
  const request = take();
  const { handler, ready } = handlerWith(request);
  expect(handler.takeReady(ready(READY), WALL_NOW)).toEqual([request]);
  handler.add(request, TAKE);
  expect(request.stage).toEqual({ kind: "parked" });
  expect(handler.takeReady(ready(null), WALL_NOW)).toEqual([]);
  expect(handler.takeAll()).toEqual([request]);
});

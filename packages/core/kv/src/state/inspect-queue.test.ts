import { createWallMs, times } from "@kvorum/base";
import { VALUE_BYTES_MAX } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { QUEUE_INSPECT_BYTES_MAX, QUEUE_LEASE_MS, QUEUE_SCAN_BATCH_ROWS } from "../limits.ts";
import type { Enqueue } from "../operations/command.ts";
import { TestMachine } from "../testing/machine.ts";
import { countMessages, type QueueContents, scanQueue } from "./inspect-queue.ts";

function message(payload: number, dueAtMs = 0): Enqueue {
  return {
    payload: Uint8Array.of(payload),
    deliverAtMs: createWallMs(dueAtMs),
    keysIfUndelivered: [],
    backoffMs: [50],
  };
}

function scan(kv: TestMachine, { database = "", messagesMax = 100 } = {}): QueueContents {
  const steps = scanQueue(kv.store, { database, messagesMax, nowMs: 20 });
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) {
      return step.value;
    }
  }
}

test("scanQueue: messages in flight come first, then the others in delivery order", () => {
  const kv = new TestMachine();
  kv.commitAt(10, { enqueues: [message(1, 99), message(2), message(3), message(4, 20)] });
  kv.commitAt(10, { database: "other", enqueues: [message(5)] });
  kv.finishAt(12, false, ...kv.takeAt(11, 1));
  kv.takeAt(13, 1);
  expect(scan(kv)).toMatchObject({
    counts: { ready: 1, delayed: 2, inFlight: 1 },
    messages: [
      { payload: Uint8Array.of(3), state: "inFlight", dueAtMs: 13 + QUEUE_LEASE_MS, deliveries: 1, attemptsLeft: 2 },
      { payload: Uint8Array.of(4), state: "ready", dueAtMs: 20, deliveries: 0 },
      { payload: Uint8Array.of(2), state: "delayed", dueAtMs: 62, deliveries: 1, attemptsLeft: 1 },
      { payload: Uint8Array.of(1), state: "delayed", dueAtMs: 99 },
    ],
  });
  expect([0, 1, 2].map((messagesMax) => scan(kv, { messagesMax }).messages.length)).toEqual([0, 1, 2]);
  expect(scan(kv, { database: "absent" })).toEqual({ counts: { ready: 0, delayed: 0, inFlight: 0 }, messages: [] });
});

test("scanQueue: counts every message once across batches", () => {
  const kv = new TestMachine();
  kv.commitAt(10, { enqueues: times(QUEUE_SCAN_BATCH_ROWS, () => message(1)) });
  expect(scan(kv).counts.ready).toBe(QUEUE_SCAN_BATCH_ROWS);
  kv.commitAt(10, { enqueues: [message(1)] });
  expect(scan(kv).counts.ready).toBe(QUEUE_SCAN_BATCH_ROWS + 1);
});

test("scanQueue: large payloads shorten the list, not the count", () => {
  const kv = new TestMachine();
  times(40, () => kv.commitAt(10, { enqueues: [{ ...message(1), payload: new Uint8Array(VALUE_BYTES_MAX) }] }));
  const { counts, messages } = scan(kv);
  expect([counts.ready, messages.length]).toEqual([40, QUEUE_INSPECT_BYTES_MAX / VALUE_BYTES_MAX]);
});

test("countMessages: tracks enqueue, take, finish, lease expiry and drop across all databases", () => {
  const kv = new TestMachine();
  const count = (): object => {
    const rows = kv.rows("queue").length;
    return kv.store.read((reader) => countMessages(reader, rows));
  };
  kv.commitAt(10, { enqueues: times(5, () => message(1)) });
  kv.commitAt(10, { database: "other", enqueues: [message(1, 1e9)] });
  expect(count()).toEqual({ waiting: 6, inFlight: 0 });
  const taken = kv.takeAt(11, 4);
  expect(count()).toEqual({ waiting: 2, inFlight: 4 });
  kv.finishAt(12, true, ...taken.slice(0, 1));
  expect(count()).toEqual({ waiting: 2, inFlight: 3 });
  kv.sweepAt(11 + QUEUE_LEASE_MS);
  expect(count()).toEqual({ waiting: 5, inFlight: 0 });
  kv.applyAt(9_000, { kind: "drop_database", database: "other" }, { kind: "sweep" });
  expect(count()).toEqual({ waiting: 4, inFlight: 0 });
});

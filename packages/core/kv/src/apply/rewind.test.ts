import { createWallMs, mustExist } from "@kvorum/base";
import { QUEUE_DELAY_MS_MAX } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { EPHEMERAL_IDLE_MS, QUEUE_LEASE_MS } from "../limits.ts";
import { apply, commandEntry, set, write, writeCommand } from "../testing/fixtures.ts";
import { TestMachine } from "../testing/machine.ts";

const NOW = 1_000_000;
const AHEAD = NOW + 3_600_000;

function message(payload: number, deliverAtMs = 0) {
  const fields = { keysIfUndelivered: [], backoffMs: [100] };
  return { ...fields, payload: Uint8Array.of(payload), deliverAtMs: createWallMs(deliverAtMs) };
}

test("rewind: a lease and a backoff set by a wrong clock get their normal duration, and a delay is unchanged", () => {
  const kv = new TestMachine();
  kv.commitAt(AHEAD, { enqueues: [message(1), message(2), message(3, AHEAD + 1)] });
  const [failing] = kv.takeAt(AHEAD);
  kv.finishAt(AHEAD, false, mustExist(failing, "a delivery"));
  const takenAt = (atMs: number) => kv.takeAt(atMs).map(({ payload }) => payload[0]);
  expect(kv.sweepAt(NOW).queuesChanged).toEqual([""]);
  expect([takenAt(NOW + 99), takenAt(NOW + 100)]).toEqual([[], [1]]);
  kv.sweepAt(NOW + QUEUE_LEASE_MS);
  expect(takenAt(NOW + QUEUE_LEASE_MS)).toEqual([2]);
});

test("rewind: messages of a client that was years ahead too keep only their delay, and a correct client's its due time", () => {
  const kv = new TestMachine();
  const farMs = NOW + 50 * QUEUE_DELAY_MS_MAX;
  kv.commitAt(farMs, {
    enqueues: [message(1, farMs - 5), message(2, farMs + 100), message(3, NOW + QUEUE_DELAY_MS_MAX)],
  });
  const takenAt = (atMs: number) => kv.takeAt(atMs).map(({ payload }) => payload[0]);
  expect([NOW, NOW + 99, NOW + 100].map(takenAt)).toEqual([[1], [], [2]]);
  expect([NOW + QUEUE_DELAY_MS_MAX - 1, NOW + QUEUE_DELAY_MS_MAX].map(takenAt)).toEqual([[], [3]]);
});

test("rewind: a dropped database is cleared at once, and an ephemeral one after the usual time", () => {
  const kv = new TestMachine();
  kv.commitAt(AHEAD, { database: "dropped", mutations: [set(["a"], 1)] });
  kv.commitAt(AHEAD, { database: ":memory:x", mutations: [set(["a"], 1)] });
  kv.applyAt(AHEAD, { kind: "drop_database", database: "dropped" });
  kv.sweepAt(NOW);
  expect([kv.rows("records").length, kv.sweepDueAtMs]).toEqual([1, NOW + EPHEMERAL_IDLE_MS]);
  expect(kv.sweepAt(NOW + EPHEMERAL_IDLE_MS).droppedDatabases).toEqual([":memory:x"]);
});

test("rewind: the result does not depend on how entries are grouped into transactions", () => {
  const entries = [
    commandEntry(1, AHEAD, [writeCommand(write({ database: "new", enqueues: [message(1)] }))]),
    commandEntry(2, AHEAD, [{ kind: "queue", database: "new", step: { kind: "take", messagesMax: 1 } }]),
    commandEntry(3, NOW, [{ kind: "sweep" }]),
  ];
  const [together, apart] = [new TestMachine(), new TestMachine()];
  apply(together.store, together.machine, entries);
  for (const entry of entries) {
    apply(apart.store, apart.machine, [entry]);
  }
  expect(together.sweepDueAtMs).toBe(NOW + QUEUE_LEASE_MS);
  expect([together.machine.digest, together.store.dump()]).toEqual([apart.machine.digest, apart.store.dump()]);
});

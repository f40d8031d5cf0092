// For all histories, apply matches the naive model, and the stored bytes do not depend on how entries were grouped into
// transactions, which transactions failed, or when the replica was restarted. A failure prints its seed and path: pass
// them to fc.assert to replay it.
import { bytesToHex, mustExist } from "@kvorum/base";
import { type EncodedValue, encodeV8Number, versionstampToHex } from "@kvorum/keyspace";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AppliedEntry, CommittedEntry } from "../operations/entry.ts";
import { readAppliedState, readClusterState } from "../state/applied-state.ts";
import { listDatabases } from "../state/list-databases.ts";
import { readRanges } from "../state/read-ranges.ts";
import { firstDueAtMs } from "../state/timers.ts";
import { apply, resultsOf } from "../testing/fixtures.ts";
import { CLIENTS_MAX, type HistoryPlan, historyOf } from "../testing/history.ts";
import { MemoryState } from "../testing/memory-state.ts";
import { bytesOf, type NaiveModel } from "../testing/naive-model.ts";
import { DedupTable } from "./dedup.ts";
import { queueReadyAtMs } from "./queue.ts";
import { StateMachine } from "./state-machine.ts";

const DATABASES = ["", "orders", ":memory:7"] as const;
const VALUES: readonly EncodedValue[] = [
  { encoding: "bytes", data: Uint8Array.of(1, 2, 3) },
  { encoding: "le64", data: Uint8Array.of(5, 0, 0, 0, 0, 0, 0, 0) },
  { encoding: "le64", data: new Uint8Array(8).fill(0xff) },
  { encoding: "v8", data: encodeV8Number(1.5) },
  { encoding: "v8", data: encodeV8Number(7n) },
];
const WHOLE_STORE = { start: new Uint8Array(0), end: Uint8Array.of(0xff), limit: 1_000, reverse: false };

const keyNumber = fc.nat({ max: 3 });
/** Biased towards the default database. */
const database = fc.constantFrom(DATABASES[0], DATABASES[0], DATABASES[1], DATABASES[2]);
const mutationPlan = fc.record({
  kind: fc.constantFrom("set", "set", "expiring", "versionstamped", "delete", "sum", "sum", "min", "max"),
  key: keyNumber,
  value: fc.constantFrom(...VALUES),
  expireInMs: fc.nat({ max: 10_000 }),
});
const enqueuePlan = fc.record({
  delayMs: fc.constantFrom(0, 0, 1, 4_000),
  backoffMs: fc.array(fc.constantFrom(0, 100, 9_000), { maxLength: 2 }),
  keysIfUndelivered: fc.array(keyNumber, { maxLength: 2 }),
});
const writePlan = fc.record({
  kind: fc.constant("write" as const),
  database,
  client: fc.option(
    fc
      .tuple(fc.integer({ min: 1, max: 6 }), fc.integer({ min: 1, max: 4 }), fc.integer({ min: 0, max: 2 }))
      .map(([number, sequence, behind]) => ({ number, sequence, finishedBelow: Math.max(1, sequence - behind) })),
  ),
  checks: fc.array(fc.record({ key: keyNumber, expects: fc.constantFrom("current", "current", "absent", "stale") }), {
    maxLength: 2,
  }),
  mutations: fc.array(mutationPlan, { maxLength: 4 }),
  enqueues: fc.array(enqueuePlan, { maxLength: 2 }),
});
const queuePlan = fc.record({
  kind: fc.constant("queue" as const),
  database,
  step: fc.constantFrom("take" as const, "take" as const, "keep" as const, "finish" as const),
  deliveries: fc.array(fc.record({ back: fc.nat({ max: 4 }), ok: fc.boolean() }), { maxLength: 3 }),
  messagesMax: fc.integer({ min: 1, max: 3 }),
});
const PAUSING_SWEEP = { kind: "sweep", leaseRule: "pause" } as const;
const sweepPlan = fc.constantFrom(
  { kind: "sweep" } as const,
  { kind: "sweep", leaseRule: "isolate" } as const,
  PAUSING_SWEEP,
);
const commandPlan = fc.oneof(
  { weight: 6, arbitrary: writePlan },
  { weight: 4, arbitrary: queuePlan },
  { weight: 3, arbitrary: sweepPlan },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("drop_database" as const), database }) },
);
const entryPlan = fc.record({
  commands: fc.array(commandPlan, { maxLength: 5 }),
  newEpoch: fc.nat({ max: 9 }),
  passedMs: fc.constantFrom(0, 0, 1, 500, 3_000, 5_000, 10_000, 400_000),
});
const historyPlan: fc.Arbitrary<HistoryPlan> = fc.array(entryPlan, { minLength: 1, maxLength: 14 });
/** The plan of one transaction: its entries, whether it fails first, and whether the replica restarts after it. */
const transactionPlan = fc.record({
  entries: fc.integer({ min: 1, max: 6 }),
  fails: fc.boolean(),
  restarts: fc.boolean(),
});

test("stage: results, records, sizes and queues match the naive model after every entry", async () => {
  await fc.assert(
    fc.property(historyPlan, (plan) => void compareWithModel(plan)),
    { numRuns: 300 },
  );
});

test("stage: messages whose leases keep expiring match the naive model, also if the rule changes in between", async () => {
  const messages = fc.array(enqueuePlan, { minLength: 1, maxLength: 3 });
  const round = fc.record({
    steps: fc.array(queuePlan, { maxLength: 1 }),
    sweep: fc.oneof({ weight: 3, arbitrary: fc.constant(PAUSING_SWEEP) }, { weight: 1, arbitrary: sweepPlan }),
  });
  const counts = new Set<number>();
  await fc.assert(
    fc.property(messages, fc.array(round, { minLength: 13, maxLength: 16 }), (enqueues, rounds) => {
      const write = { kind: "write", database: "", client: null, checks: [], mutations: [], enqueues } as const;
      const take = { kind: "queue", database: "", step: "take", deliveries: [], messagesMax: 3 } as const;
      const applied = compareWithModel([
        { commands: [write], newEpoch: 1, passedMs: 0 },
        ...rounds.flatMap(({ steps, sweep }) => [
          { commands: [take, ...steps], newEpoch: 1, passedMs: 13 * 86_400_000 },
          { commands: [sweep], newEpoch: 1, passedMs: 5_000 },
        ]),
      ]);
      for (const { count } of applied.flatMap(({ expiredLeases }) => expiredLeases)) {
        counts.add(count);
      }
    }),
    { numRuns: 60 },
  );
  expect(Math.max(...counts)).toBe(12);
});

test("stage: bytes, results and digests do not depend on transaction boundaries, failures or restarts", async () => {
  await fc.assert(
    fc.property(historyPlan, fc.array(transactionPlan, { minLength: 1, maxLength: 12 }), (plan, transactions) => {
      const entries = historyOf(plan).map(({ entry }) => entry);
      const [together, apart] = [new MemoryState(), new MemoryState()];
      const applied = apply(together, openMachine(together), entries);
      const appliedApart = applyInTransactions(apart, entries, transactions);
      expect(appliedApart).toEqual(applied);
      expect(apart.dump()).toEqual(together.dump());
    }),
    { numRuns: 200 },
  );
});

test("stage: every changed key is reported, or its database is reported as dropped", async () => {
  await fc.assert(
    fc.property(historyPlan, (plan) => {
      const store = new MemoryState();
      const machine = openMachine(store);
      for (const { entry } of historyOf(plan)) {
        const before = viewOfStore(store).records;
        const applied = mustExist(apply(store, machine, [entry])[0], "an applied entry");
        const after = viewOfStore(store).records;
        const told = new Set(applied.writtenKeys.map(({ database, key }) => `${database} ${bytesToHex(key)}`));
        for (const name of [...before.keys(), ...after.keys()]) {
          const isReported =
            told.has(name) || applied.droppedDatabases.includes(mustExist(name.split(" ")[0], "a name"));
          expect(isReported || before.get(name) === after.get(name), name).toBe(true);
        }
      }
    }),
  );
});

test("sweepDueAtMs: matches the store after every transaction and sweep", async () => {
  await fc.assert(
    fc.property(historyPlan, (plan) => {
      const store = new MemoryState();
      const machine = openMachine(store);
      // The first sweep may drop an idle database, whose rows the second one removes.
      const sweeps = [0, 1].map(() => ({ commands: [{ kind: "sweep" as const }], newEpoch: 1, passedMs: 0 }));
      const history = historyOf([...plan, ...sweeps]);
      for (const { entry } of history) {
        apply(store, machine, [entry]);
        expect(machine.sweepDueAtMs).toBe(store.read(firstDueAtMs));
      }
      expect(machine.sweepDueAtMs ?? Number.POSITIVE_INFINITY).toBeGreaterThan(machine.lastEntry.leaderTimeMs);
    }),
  );
});

function compareWithModel(plan: HistoryPlan): readonly AppliedEntry[] {
  const expected: View[] = [];
  const history = historyOf(plan, (model) => expected.push(viewOfModel(model)));
  const store = new MemoryState();
  const machine = openMachine(store);
  return history.flatMap(({ entry, results }, i) => {
    const applied = apply(store, machine, [entry]);
    expect(resultsOf(applied[0])).toEqual(results);
    expect(viewOfStore(store)).toEqual(expected[i]);
    return applied;
  });
}

function openMachine(store: MemoryState): StateMachine {
  return store.read(
    (reader) =>
      new StateMachine({
        state: readAppliedState(reader),
        cluster: readClusterState(reader),
        dedup: new DedupTable(reader, { clientsMax: CLIENTS_MAX }),
        sweepDueAtMs: firstDueAtMs(reader),
      }),
  );
}

/** The client-visible state. */
interface View {
  /** By database and key. */
  readonly records: ReadonlyMap<string, string>;
  readonly databases: readonly { readonly name: string; readonly records: number; readonly bytes: number }[];
  readonly readyAtMs: readonly (number | null)[];
}

function viewOfStore(store: MemoryState): View {
  return store.read((reader) => {
    const records = DATABASES.flatMap((name) =>
      readRanges(reader, [WHOLE_STORE], name)
        .flat()
        .map(({ key, value, versionstamp }): [string, string] => [
          `${name} ${bytesToHex(key)}`,
          `${value.encoding} ${bytesToHex(value.data)} ${versionstampToHex(versionstamp)}`,
        ]),
    );
    const readyAtMs = DATABASES.map((name) => queueReadyAtMs(reader, name));
    return { records: new Map(records), databases: listDatabases(reader), readyAtMs };
  });
}

function viewOfModel(model: NaiveModel): View {
  const records = [...model.databases].flatMap(([name, database]) =>
    [...database.records].map(([key, { value, versionstamp }]): [string, string] => [
      `${name} ${key}`,
      `${value.encoding} ${bytesToHex(value.data)} ${versionstampToHex(versionstamp)}`,
    ]),
  );
  const databases = [...model.databases]
    .map(([name, database]) => ({ name, records: database.records.size, bytes: bytesOf(database) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return { records: new Map(records), databases, readyAtMs: DATABASES.map((name) => model.readyAtMs(name)) };
}

/** Applies all entries, cycling through the transaction sizes. */
function applyInTransactions(
  store: MemoryState,
  entries: readonly CommittedEntry[],
  transactions: readonly { readonly entries: number; readonly fails: boolean; readonly restarts: boolean }[],
): readonly AppliedEntry[] {
  const applied: AppliedEntry[] = [];
  let machine = openMachine(store);
  for (let turn = 0; applied.length < entries.length; turn++) {
    const { entries: size, fails, restarts } = mustExist(transactions[turn % transactions.length], "a transaction");
    const group = entries.slice(applied.length, applied.length + size);
    if (fails) {
      expect(() => failTransaction(store, machine, group)).toThrow("disk full");
    }
    applied.push(...apply(store, machine, group));
    machine = restarts ? openMachine(store) : machine;
  }
  return applied;
}

function failTransaction(store: MemoryState, machine: StateMachine, group: readonly CommittedEntry[]): void {
  store.transact((writer) => {
    machine.stage(writer, group);
    throw new Error("disk full");
  });
}

// How the mutations of one write interact; arithmetic.test.ts covers sums.
import { createWallMs, equalBytes } from "@kvorum/base";
import { encodeKey, encodeV8Number, versionstampedKey, versionstampToHex } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import type { Mutation } from "../operations/command.ts";
import { listDatabases } from "../state/list-databases.ts";
import { commitId, remove, set } from "../testing/fixtures.ts";
import { TestMachine } from "../testing/machine.ts";

function sum(key: string, value: number | bigint): Mutation {
  return { kind: "sum", key: encodeKey([key]), operand: { encoding: "v8", data: encodeV8Number(value) } };
}

function setNumber(key: string, value: number): Mutation {
  return { kind: "set", key: encodeKey([key]), value: { encoding: "v8", data: encodeV8Number(value) } };
}

test("stage: a mutation sees the effects of earlier ones in the same write", () => {
  const kv = new TestMachine();
  kv.commitAt(1, { mutations: [setNumber("a", 1), sum("a", 2), sum("b", 5), remove(["b"]), sum("b", 1)] });
  expect(kv.get(["a"])?.value.data).toEqual(encodeV8Number(3));
  expect(kv.get(["b"])?.value.data).toEqual(encodeV8Number(1));
});

test("stage: an invalid mutation rejects the whole write and leaves no rows", () => {
  const kv = new TestMachine();
  kv.commitAt(1, { mutations: [setNumber("n", 1)] });
  const before = ["records", "databases", "timers", "queue"].map((table) => kv.rows(table));
  const mutations: readonly Mutation[] = [
    set(["a"], 1),
    {
      kind: "set",
      key: encodeKey(["b"]),
      value: { encoding: "bytes", data: Uint8Array.of(1) },
      expireAtMs: createWallMs(9),
    },
    remove(["n"]),
    set(["n"], 7),
    sum("n", 1),
  ];
  const enqueue = { payload: Uint8Array.of(1), deliverAtMs: createWallMs(1), keysIfUndelivered: [], backoffMs: [] };
  const result = kv.writeAt(2, { mutations, enqueues: [enqueue] });
  expect(result).toEqual({ kind: "invalid", message: "unsupported value type" });
  expect(["records", "databases", "timers", "queue"].map((table) => kv.rows(table))).toEqual(before);
});

test("stage: a rejected write does not create its database", () => {
  const kv = new TestMachine();
  kv.writeAt(1, { database: "orders", mutations: [set(["a"], 1), sum("a", 1)] });
  expect(kv.store.read(listDatabases)).toEqual([]);
});

test("stage: a rejection is deduplicated: a retry is rejected even if it would succeed", () => {
  const kv = new TestMachine();
  kv.commitAt(1, { mutations: [set(["a"], 1)] });
  const once = { commitId: commitId(1, 1), mutations: [sum("a", 1)] };
  const refused = kv.writeAt(2, once);
  kv.commitAt(3, { mutations: [remove(["a"])] });
  expect(refused.kind).toBe("invalid");
  expect(kv.writeAt(4, once)).toEqual(refused);
});

test("stage: a versionstamped set appends its commit's versionstamp, which sorts in commit order", () => {
  const kv = new TestMachine();
  const key = encodeKey(["log"]);
  const mutation = { kind: "set_versionstamped", key, value: { encoding: "bytes", data: key } } as const;
  const [first, second] = [kv.commitAt(1, { mutations: [mutation] }), kv.commitAt(2, { mutations: [mutation] })];
  expect(kv.get(["log", versionstampToHex(first)])?.versionstamp).toEqual(first);
  expect(kv.get(["log", versionstampToHex(second)])?.versionstamp).toEqual(second);
  const third = kv.applyAt(3, { kind: "write", write: { commitId: null, checks: [], mutations: [mutation] } });
  const [written] = third.writtenKeys;
  const [result] = third.commands.map((command) => command.result);
  const stamp = result?.kind === "committed" ? result.versionstamp : first;
  expect(written !== undefined && equalBytes(written.key, versionstampedKey(key, stamp))).toBe(true);
});

test("stage: a delete of an absent key writes nothing and reports no change", () => {
  const kv = new TestMachine();
  const mutations = [remove(["never"])];
  const applied = kv.applyAt(1, { kind: "write", write: { commitId: null, checks: [], mutations } });
  expect(applied.writtenKeys).toEqual([]);
  expect(kv.rows("records")).toEqual([]);
});

test("listDatabases: sizes match the stored keys and values", () => {
  const kv = new TestMachine();
  kv.commitAt(1, { mutations: [set(["a"], 1, 2, 3), set(["b"], 1)] });
  kv.commitAt(2, { mutations: [set(["a"], 1), remove(["b"]), set(["c"])] });
  const keyBytes = encodeKey(["a"]).length;
  expect(kv.store.read(listDatabases)).toEqual([{ name: "", records: 2, bytes: 2 * keyBytes + 1 }]);
});

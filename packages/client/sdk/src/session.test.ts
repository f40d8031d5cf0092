// kv.session(): reads that see what the session has written and read.
import { expect, test } from "vitest";
import { BadResource } from "./index.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";
import { openMemoryKv } from "./testing/open-memory-kv.ts";

/** The consistency of every read submitted, in order. */
function levelsOf({ operations }: MemorySubmitter): readonly unknown[] {
  return operations.flatMap((operation) => (operation.kind === "read" ? [operation.consistency] : []));
}

test("session: its reads carry what it has written and read, and nothing that others did", async () => {
  const { kv, submitter } = openMemoryKv();
  await kv.set(["other"], 1);
  const session = kv.session();
  expect(session.bookmark).toBe("0:0");
  await session.set(["a"], 1);
  await session.get(["a"]);
  await kv.set(["other"], 2);
  await session.get(["a"]);
  await session.get(["a"]);
  const at = (index: number) => ({ level: "session", bookmark: { epoch: 0, index } });
  expect(levelsOf(submitter)).toEqual([at(3), at(3), at(4)]);
  expect(session.bookmark).toBe("0:4");
});

test("session: a bookmark may be passed without an object around it", () => {
  const { kv } = openMemoryKv();
  expect(kv.session("0:7").bookmark).toBe("0:7");
  expect(() => kv.session("eventual")).toThrow(TypeError);
});

test("session: reads of any level move the bookmark, so that later ones are monotonic", async () => {
  const { kv } = openMemoryKv();
  const session = kv.session();
  await kv.set(["a"], 1);
  await session.get(["a"], { consistency: "eventual" });
  expect(session.bookmark).toBe("0:2");
  await kv.set(["a"], 2);
  for await (const _ of session.list({ prefix: [] }, { consistency: "strong" })) {
    // visited
  }
  expect(session.bookmark).toBe("0:3");
});

test("session: resumes elsewhere from its bookmark", async () => {
  const here = openMemoryKv();
  const session = here.kv.session();
  await session.set(["a"], 1);
  const elsewhere = openMemoryKv({ submitter: new MemorySubmitter(here.submitter.store) });
  await elsewhere.kv.session({ bookmark: session.bookmark }).get(["a"]);
  expect(levelsOf(elsewhere.submitter)).toEqual([{ level: "session", bookmark: { epoch: 0, index: 2 } }]);
  expect(() => here.kv.session({ bookmark: "yesterday" })).toThrow(TypeError);
});

test("session: a client's own reads at this level are those of one session too", async () => {
  const { kv, submitter } = openMemoryKv();
  await kv.set(["a"], 1);
  await kv.get(["a"], { consistency: "session" });
  expect(levelsOf(submitter)).toEqual([{ level: "session", bookmark: { epoch: 0, index: 2 } }]);
});

test("session: a bookmark lost in a forced failover is rejected with a specific error", async () => {
  const { kv, submitter } = openMemoryKv();
  const session = kv.session();
  await session.set(["a"], 1);
  await session.set(["a"], 2);
  submitter.store.failOver(2);
  await expect(session.get(["a"])).rejects.toMatchObject({ code: "bookmark_lost", retryable: false });
});

test("session: a write lost by a failover is not forgotten over a later write, even if nothing was read between", async () => {
  const { kv, submitter } = openMemoryKv();
  const session = kv.session();
  await session.set(["a"], 1);
  submitter.store.failOver(1);
  await session.set(["a"], 2);
  expect(session.bookmark).toBe("0:2,1:4");
  await expect(session.get(["a"])).rejects.toMatchObject({ code: "bookmark_lost" });
});

test("session: after a failover that lost none of its writes, one empty read confirms that", async () => {
  const { kv, submitter } = openMemoryKv();
  const session = kv.session();
  await session.set(["a"], 1);
  submitter.store.failOver(2);
  await session.set(["a"], 2);
  expect((await session.get(["a"])).value).toBe(2);
  await session.get(["a"]);
  const reads = submitter.operations.flatMap((operation) => (operation.kind === "read" ? [operation] : []));
  expect(reads.map(({ ranges }) => ranges.length)).toEqual([0, 1, 1]);
  expect(session.bookmark).toBe("1:5");
});

test("session: closing it leaves the client open, and closing the client ends it", async () => {
  const { kv } = openMemoryKv();
  const first = kv.session();
  const second = kv.session();
  first.close();
  await expect(first.get(["a"])).rejects.toThrow(BadResource);
  await second.get(["a"]);
  kv.close();
  await expect(second.get(["a"])).rejects.toThrow(BadResource);
  expect(() => kv.session()).toThrow(BadResource);
});

import { mustExist } from "@kvorum/base";
import type { HistoryEvent } from "@kvorum/checker";
import type { Kv } from "@kvorum/sdk";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { ClientHistory } from "./client-history.ts";

test("history: writes, checks, pages and sums are recorded in the checkers' form", async () => {
  await using cluster = await createSimCluster({ topology: mustExist(findPreset("local"), "local"), seed: 1 });
  const events: HistoryEvent[] = [];
  const client = { region: cluster.topology.primaryRegion, name: "test", timeoutMs: 1_000 };
  const history = new ClientHistory({ sink: (event) => events.push(event), nowNs: () => 0 });
  const kv = await history.record(client, (observer) => cluster.openClient({ ...client, observer }));
  await kv.set(["a"], Uint8Array.of(104, 105, 0, 0));
  await kv
    .atomic()
    .check({ key: ["a"], versionstamp: null })
    .set(["a"], 1)
    .delete(["b"])
    .commit();
  await kv.atomic().sum(["c"], 1n).commit();
  await Array.fromAsync(kv.list({ prefix: [] }));
  expect(events).toMatchObject([
    { type: "invoke", f: "write", key: '["a"]', value: "hi", commitId: { clientId: kv.clientId, sequence: 1 } },
    { type: "ok" },
    { f: "commit", checks: [{ key: '["a"]', versionstamp: null }], mutations: [{ value: "1" }, { kind: "delete" }] },
    { type: "fail", failedChecks: [0] },
    { f: "commit", mutations: [] },
    { type: "ok" },
    { f: "read", consistency: "strong" },
    {
      reads: [
        { key: '["a"]', value: "hi" },
        { key: '["b"]', value: null },
      ],
      provenance: { region: "local" },
    },
  ]);
});

test.for([
  [undefined, ["local/1", "local/1/2", "local/1/3", "local/1/2", "local/1"]],
  ["ada", ["ada", "ada", "ada", "ada", "ada"]],
] as const)(
  "history: the handles of a client with the session name %s are the sessions %j",
  async ([session, names]) => {
    await using cluster = await createSimCluster({ topology: mustExist(findPreset("local"), "local"), seed: 1 });
    const events: HistoryEvent[] = [];
    const client = { region: cluster.topology.primaryRegion, name: "test", timeoutMs: 1_000, session };
    const history = new ClientHistory({ sink: (event) => events.push(event), nowNs: () => 0 });
    const kv = (await history.record(client, (observer) => cluster.openClient({ ...client, observer }))) as Kv;
    const [writer, reader] = [kv.session(), kv.session()];
    await kv.set(["a"], 1);
    await writer.set(["a"], 2);
    for (const handle of [reader, writer, kv]) {
      await handle.get(["a"], { consistency: "session" });
    }
    expect(events.flatMap((event) => (event.type === "invoke" ? event.session : []))).toEqual(names);
  },
);

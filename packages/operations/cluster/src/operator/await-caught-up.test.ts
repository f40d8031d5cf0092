import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import type { ClusterStatus } from "../cluster.ts";
import { nodeStatus } from "../testing/node-status.ts";
import { createSteppingClock } from "../testing/stepping-clock.ts";
import { awaitCaughtUp, type CatchUpWait } from "./await-caught-up.ts";

/** Changes to a cluster whose leader `a` and learner `b` are both at index 10. A null node does not answer. */
interface Given extends Record<string, unknown> {
  readonly a?: object | null;
  readonly b?: object | null;
  /** Of `b`. */
  readonly process?: string;
}

const [A, B] = [parseDatacenterId("a"), parseDatacenterId("b")];
const historyOf = (letter: string) => ({ history: { id: letter.repeat(16) } });

function statusOf({ a = {}, b = {}, process = "running", ...cluster }: Given): ClusterStatus {
  const nodes = {
    b: b && nodeStatus({ datacenter: B, role: "learner", freshnessAgeMs: 0, ...b }),
    a: a && nodeStatus({ datacenter: A, role: "leader", freshnessAgeMs: 0, ...a }),
  };
  return {
    leader: "a",
    epoch: 0,
    configuration: { voters: ["a"], outgoing: [], learners: ["b"] },
    datacenters: Object.entries(nodes).map(([datacenter, node]) => ({
      datacenter,
      node,
      process: datacenter === "b" ? process : "running",
    })),
    ...cluster,
  } as unknown as ClusterStatus;
}

/** @param givenAt the cluster's state, by the time since the start of the wait */
async function wait(givenAt: (waitedMs: number) => Given, options: Partial<CatchUpWait> = { withinMs: 1_000 }) {
  const clock = createSteppingClock();
  const startMs = clock.nowMs();
  const cluster = { clock, status: async () => statusOf(givenAt(clock.nowMs() - startMs)) };
  const error = await awaitCaughtUp(cluster, { signal: new AbortController().signal, ...options }).catch((it) => it);
  return { waitedMs: clock.nowMs() - startMs, error };
}

const PAUSED = { appliedIndex: 9, injectedLagMs: Infinity };

test.for<[string, Given]>([
  ["that has applied what the leader has", {}],
  ["whose replication is paused", { b: PAUSED }],
  ["whose process is paused", { b: null, process: "paused" }],
  ["whose process is gone", { b: null, process: "gone" }],
  ["that is no member", { b: null, configuration: { voters: ["a"], outgoing: [], learners: [] } }],
])("awaitCaughtUp: does not wait for a replica %s", async ([, given]) => {
  expect(await wait(() => given)).toEqual({ waitedMs: 0, error: undefined });
});

test.for<[string, Given]>([
  ["that lacks an entry", { b: { appliedIndex: 9 } }],
  ["that runs and does not answer", { b: null }],
  ["of an earlier epoch", { epoch: 1, a: { epoch: 1 } }],
  ["of another history", { a: historyOf("a"), b: historyOf("b") }],
  ["that refuses reads, even if its replication is paused", { b: { ...PAUSED, whyUnreadable: "it is starting" } }],
  ["whose delay has not begun", { b: { replicationDelayMs: 2_000, freshnessAgeMs: null } }],
  ["that is an outgoing voter", { b: null, configuration: { voters: ["a"], outgoing: ["b"], learners: [] } }],
])("awaitCaughtUp: waits for a replica %s, and names it at the timeout", async ([, given]) => {
  expect(await wait(() => given)).toMatchObject({
    waitedMs: 1_000,
    error: { code: "deadline_exceeded", message: expect.stringMatching(/^b .*1s/), details: { datacenters: ["b"] } },
  });
});

test.for<[string, Given]>([
  ["there is no leader", { leader: null }],
  ["the leader does not answer", { a: null }],
  ["the leader cannot prove its age", { a: { freshnessAgeMs: null } }],
])("awaitCaughtUp: blames no replica if %s", async ([, given]) => {
  expect(await wait(() => given)).toMatchObject({
    waitedMs: 1_000,
    error: { code: "deadline_exceeded", message: expect.stringMatching(/leader.*1s/), details: { datacenters: [] } },
  });
});

test.for<[string, (waitedMs: number) => Given]>([
  ["when the replica has caught up", (ms) => ({ b: { appliedIndex: ms < 300 ? 9 : 10 } })],
  ["once the leader's state is not older than the wait", () => ({ a: { freshnessAgeMs: 300 } })],
  [
    "without the writes that followed its start",
    (ms) => ({ a: { appliedIndex: 10 + ms }, b: { appliedIndex: ms < 300 ? 9 : 10 } }),
  ],
  [
    "without the writes that a failover has lost",
    (ms) => (ms < 300 ? { a: { appliedIndex: 20 } } : { epoch: 1, a: { epoch: 1 }, b: { epoch: 1 } }),
  ],
])("awaitCaughtUp: ends %s", async ([, givenAt]) => {
  expect(await wait(givenAt)).toEqual({ waitedMs: 300, error: undefined });
});

test("awaitCaughtUp: the default timeout is a minute, plus the longest delay", async () => {
  const { waitedMs } = await wait(() => ({ b: { appliedIndex: 9, replicationDelayMs: 2_000 } }), {});
  expect(waitedMs).toBe(62_000);
});

test("awaitCaughtUp: an abort ends it with the signal's reason", async () => {
  const signal = AbortSignal.abort("interrupted");
  expect((await wait(() => ({ b: null }), { signal })).error).toBe("interrupted");
});

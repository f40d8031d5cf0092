import { createEpoch, createLogIndex } from "@kvorum/base";
import { failedOutcome, type Outcome, type WatchOperation } from "@kvorum/kv";
import { afterEach, expect, test, vi } from "vitest";
import { POLLS_MAX } from "../limits.ts";
import { createThreeRegions, open, passing } from "../testing/virtual-client.ts";
import { SharedPolls } from "./shared-polls.ts";

afterEach(() => void vi.useRealTimers());

const sessionAt = (epoch: number, index: number): WatchOperation["consistency"] => ({
  level: "session",
  bookmark: { epoch: createEpoch(epoch), index: createLogIndex(index) },
});
const POLL = {
  kind: "watch",
  keys: [Uint8Array.of(1), Uint8Array.of(2)],
  seen: [new Uint8Array(10), null],
  consistency: sessionAt(0, 5),
  timeoutMs: 1_000,
} as WatchOperation;
const RESPONSE = failedOutcome("no_leader", "a response");

function createPolls() {
  const polls = new SharedPolls();
  const sent: { readonly signal: AbortSignal; readonly respond: (outcome: Outcome) => void }[] = [];
  const submit = (operation: WatchOperation, signal = new AbortController().signal): Promise<Outcome> =>
    polls.submit(operation, signal, (signal) => new Promise((respond) => sent.push({ signal, respond })));
  return { sent, submit };
}

test("SharedPolls: equal polls get one response, and a later one is sent again", async () => {
  const { sent, submit } = createPolls();
  const outcomes = [submit(POLL), submit(structuredClone(POLL))];
  expect(sent).toHaveLength(1);
  sent[0]?.respond(RESPONSE);
  expect(await Promise.all(outcomes)).toEqual([RESPONSE, RESPONSE]);
  void submit(POLL);
  expect(sent).toHaveLength(2);
});

test.for<object>([
  { keys: [Uint8Array.of(2), Uint8Array.of(1)] },
  { seen: [null, new Uint8Array(10)] },
  { consistency: sessionAt(0, 4) },
  { consistency: sessionAt(0, 6) },
  { consistency: sessionAt(1, 5) },
  { database: "other" },
  { timeoutMs: 999 },
])("SharedPolls: a poll that differs in %o is sent separately", (change) => {
  const { sent, submit } = createPolls();
  void submit(POLL);
  void submit({ ...POLL, ...change });
  expect(sent).toHaveLength(2);
});

test.for<object>([{ seen: null }, { consistency: { level: "strong" } }, { audit: { callSite: "a.ts:1" } }])(
  "SharedPolls: polls with %o are never shared",
  (change) => {
    const { sent, submit } = createPolls();
    void submit({ ...POLL, ...change });
    void submit({ ...POLL, ...change });
    expect(sent).toHaveLength(2);
  },
);

test("SharedPolls: a poll outlives the watch that sent it, and is cancelled with its last watch", async () => {
  const { sent, submit } = createPolls();
  const [first, second] = [new AbortController(), new AbortController()];
  const outcomes = [submit(POLL, first.signal), submit(POLL, second.signal)];
  first.abort();
  expect(await outcomes[0]).toMatchObject({ code: "closed" });
  expect(sent[0]?.signal.aborted).toBe(false);
  second.abort();
  expect(sent[0]?.signal.aborted).toBe(true);

  const successor = submit(POLL);
  sent[0]?.respond(failedOutcome("closed", "cancelled"));
  await outcomes[1];
  const joined = submit(POLL);
  expect(sent).toHaveLength(2);
  sent[1]?.respond(RESPONSE);
  expect(await Promise.all([successor, joined])).toEqual([RESPONSE, RESPONSE]);
});

test("watch: more watches of a key than a client may poll share one poll, and each gets its own copy of the value", async () => {
  vi.useFakeTimers();
  const cluster = createThreeRegions();
  const kv = await open(cluster);
  const readers = [];
  for (const count of [POLLS_MAX / 2, POLLS_MAX / 2, 1]) {
    const opened = Array.from({ length: count }, () =>
      kv
        .session()
        .watch<[Uint8Array]>([["a"]])
        .getReader(),
    );
    await passing(Promise.all(opened.map((reader) => reader.read())));
    readers.push(...opened);
  }
  await vi.advanceTimersByTimeAsync(100);
  const { operationsReceived } = cluster.at("asia-southeast1-a");
  const before = operationsReceived.length;
  await passing(kv.set(["a"], Uint8Array.of(7)));
  await vi.advanceTimersByTimeAsync(100);
  const values = await Promise.all(readers.map(async (reader) => (await reader.read()).value?.[0].value));
  await vi.advanceTimersByTimeAsync(100);
  expect(operationsReceived.slice(before).map(({ kind }) => kind)).toEqual(["commit", "watch"]);
  values[0]?.fill(0);
  expect(values.map((value) => value?.[0])).toEqual([0, ...Array(POLLS_MAX).fill(7)]);
  kv.close();
});

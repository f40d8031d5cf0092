import { parseRegion } from "@kvorum/base";
import { versionstampFromBytes } from "@kvorum/keyspace";
import { COMMIT_WINDOW_MAX, failedOutcome, type Outcome } from "@kvorum/kv";
import { afterEach, expect, test, vi } from "vitest";
import { CommitIds } from "./commit-ids.ts";
import { COMMIT_MS_MAX } from "./limits.ts";
import { OperationHandler } from "./operation-handler.ts";
import { RecordingGateway } from "./testing/recording-gateway.ts";

const caller = { clientRegion: parseRegion("us-east4") };
const write = { checks: [], mutations: [] };

afterEach(() => {
  vi.useRealTimers();
});

function failure(code: "outcome_unknown" | "no_leader" | "shutting_down" | "disk_full" | "unauthenticated"): Outcome {
  return { kind: "failed", code, message: code, leader: null };
}

function commitIdsOf(gateway: RecordingGateway): unknown[] {
  return gateway.operations.map((operation) => (operation.kind === "commit" ? operation.write.commitId : null));
}

test("commit: an unknown outcome is retried with the same commit id until it is known, even without a leader", async () => {
  const gateway = new RecordingGateway();
  const answers = [failure("outcome_unknown"), failure("no_leader"), undefined];
  gateway.intercept = () => answers.shift();
  expect(await new OperationHandler(gateway).commit(write, caller)).toMatchObject({ kind: "committed" });
  const [first, ...others] = commitIdsOf(gateway);
  expect(first).toMatchObject({ sequence: 1, finishedBelow: 1 });
  expect(others).toEqual([first, first]);
});

test.each(["disk_full", "unauthenticated"] as const)(
  "commit: %s on a retry does not determine the first attempt's outcome",
  async (code) => {
    const gateway = new RecordingGateway();
    const answers = [failure("outcome_unknown"), failure(code), undefined];
    gateway.intercept = () => answers.shift();
    expect(await new OperationHandler(gateway).commit(write, caller)).toMatchObject({ kind: "committed" });
  },
);

test("commit: a definite rejection is left for the client to retry", async () => {
  const gateway = new RecordingGateway();
  gateway.intercept = () => failure("no_leader");
  expect(await new OperationHandler(gateway).commit(write, caller)).toMatchObject(failure("no_leader"));
  expect(gateway.operations).toHaveLength(1);
});

test("commit: an outcome that stays unknown is finally reported as unknown", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const gateway = new RecordingGateway();
  const answers = [failure("outcome_unknown")];
  gateway.intercept = () => {
    vi.advanceTimersByTime(COMMIT_MS_MAX);
    return answers.shift() ?? failure("no_leader");
  };
  expect(await new OperationHandler(gateway).commit(write, caller)).toMatchObject(failure("outcome_unknown"));
});

test("drain: rejects new operations and waits for accepted ones, except watches", async () => {
  const gateway = new RecordingGateway();
  const operationHandler = new OperationHandler(gateway);
  const watch = { kind: "watch", keys: [], seen: [], consistency: { level: "strong" }, timeoutMs: 60_000 } as const;
  gateway.intercept = ({ kind }) => (kind === "watch" ? "never" : undefined);
  void operationHandler.submit(watch, caller); // never answered
  const taken = operationHandler.commit(write, caller);
  await operationHandler.drain();
  expect(await taken).toMatchObject({ kind: "committed" });
  expect(await operationHandler.commit(write, caller)).toMatchObject({ code: "shutting_down" });
});

test("commit ids: a pending commit blocks only its own window, and a full window is followed by a new one", () => {
  const ids = new CommitIds();
  const open = ids.issue();
  const issued = Array.from({ length: COMMIT_WINDOW_MAX }, () => {
    const next = ids.issue();
    next.finish();
    return next.commitId;
  });
  const last = issued.at(-1);
  expect(issued.at(-2)).toMatchObject({
    clientId: open.commitId.clientId,
    sequence: COMMIT_WINDOW_MAX,
    finishedBelow: 1,
  });
  expect(last).toMatchObject({ sequence: 1, finishedBelow: 1 });
  expect(last?.clientId).not.toBe(open.commitId.clientId);
  expect(ids.issue().commitId).toMatchObject({ sequence: 2, finishedBelow: 2 });
});

test("drain: ends both pending and later waits", async () => {
  const operationHandler = new OperationHandler(new RecordingGateway());
  const never = new Promise(() => undefined);
  const waiting = operationHandler.untilDraining(never);
  await operationHandler.drain();
  expect([await waiting, await operationHandler.untilDraining(never)]).toEqual([null, null]);
});

test("commit: a resend is marked, and its outcome is unknown if the leader cannot recognize it", async () => {
  const gateway = new RecordingGateway();
  const answers = [failure("outcome_unknown"), failedOutcome("sequence_reused", "too late")];
  gateway.intercept = () => answers.shift();
  const applied = versionstampFromBytes(new Uint8Array(10));
  expect(await new OperationHandler(gateway, () => applied).commit(write, caller)).toEqual(failure("outcome_unknown"));
  expect(gateway.operations.map((operation) => Reflect.get(operation, "firstSentAfter"))).toEqual([undefined, applied]);
});

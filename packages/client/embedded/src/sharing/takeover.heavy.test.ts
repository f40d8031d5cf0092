import { createPrng, mustExist, parseClientId } from "@kvorum/base";
import { COMMIT_WINDOW_MAX, failedOutcome, type Operation, type Outcome } from "@kvorum/kv";
import { CommitSequence } from "@kvorum/sdk/remote";
import { expect, test } from "vitest";
import { CLIENT_TICK_MS, REFUSAL_WAIT_MS } from "../limits.ts";
import { type Link, Takeover } from "./takeover.ts";

const TIMEOUT_MS = 5_000;
const DONE: Outcome = { kind: "check_failed", failedChecks: [] };
const STRONG = { level: "strong" } as const;
const COMMIT: Operation = {
  kind: "commit",
  write: { commitId: null, checks: [], mutations: [] },
  timeoutMs: TIMEOUT_MS,
};
const PROBE: Operation = { kind: "read", ranges: [], consistency: STRONG, timeoutMs: TIMEOUT_MS };
const WATCH: Operation = { kind: "watch", keys: [], seen: null, consistency: STRONG, timeoutMs: TIMEOUT_MS };
const DROP: Operation = { kind: "drop_database", database: "a", timeoutMs: TIMEOUT_MS };

class RecordingLink implements Link {
  readonly whySilent = "process 7 does not answer";
  readonly sent: { readonly requestId: number; readonly sequence: number | undefined }[] = [];
  readonly cancelled: number[] = [];
  isClosed = false;

  send(requestId: number, operation: Operation): void {
    expect(this.isClosed).toBe(false);
    this.sent.push({
      requestId,
      sequence: operation.kind === "commit" ? operation.write.commitId?.sequence : undefined,
    });
  }

  cancel(requestId: number): void {
    this.cancelled.push(requestId);
  }

  close(): void {
    this.isClosed = true;
  }
}

function createHandle() {
  const attempts = { count: 0 };
  const clientId = parseClientId("ab".repeat(16));
  const takeover = new Takeover({ clientId, sequence: new CommitSequence(), attempt: () => void attempts.count++ });
  /** By request id, from 1: the code of a failure, else "done". */
  const results: string[] = [];
  const messages: string[] = [];
  const submit = (operation: Operation): number => {
    const index = results.push("pending") - 1;
    return takeover.submit(operation, (outcome) => {
      expect(results[index]).toBe("pending");
      results[index] = outcome.kind === "failed" ? outcome.code : "done";
      messages[index] = outcome.kind === "failed" ? outcome.message : "";
    });
  };
  const link = (): RecordingLink => {
    const created = new RecordingLink();
    takeover.linked(created);
    return created;
  };
  const wait = (durationMs: number, afterTick?: () => void): void => {
    for (let ticks = 0; ticks < durationMs / CLIENT_TICK_MS; ticks++) {
      takeover.tick();
      afterTick?.();
    }
  };
  return { takeover, attempts, results, messages, submit, link, wait };
}

test("takeover: unanswered operations go to the next holder, in order and with the same commit ids", () => {
  const { takeover, attempts, results, submit, link } = createHandle();
  [COMMIT, WATCH, COMMIT].forEach(submit);
  const first = link();
  takeover.answered(1, DONE);
  takeover.linkLost();
  submit(COMMIT);
  expect(link().sent).toEqual([...first.sent.slice(1), { requestId: 4, sequence: 3 }]);
  expect([results, attempts.count]).toEqual([["done", "pending", "pending", "pending"], 2]);
});

test("takeover: an idle handle does not take over until its next operation", () => {
  const { takeover, attempts, submit, link } = createHandle();
  submit(PROBE);
  link();
  takeover.answered(1, DONE);
  takeover.linkLost();
  expect([attempts.count, takeover.isWaiting]).toEqual([1, false]);
  submit(PROBE);
  expect(attempts.count).toBe(2);
});

test("takeover: a drop is never sent twice", () => {
  const { takeover, results, submit, link } = createHandle();
  [DROP, PROBE].forEach(submit);
  link();
  takeover.linkLost();
  expect([results[0], link().sent.map(({ requestId }) => requestId)]).toEqual(["outcome_unknown", [2]]);
});

test("takeover: if it fails, only the writes that a holder may have got have an unknown outcome", () => {
  const { takeover, results, submit, link } = createHandle();
  [COMMIT, PROBE].forEach(submit);
  link();
  takeover.linkLost();
  submit(COMMIT);
  takeover.attemptFailed({ code: "data_mismatch", message: "deleted" });
  expect(results).toEqual(["outcome_unknown", "data_mismatch", "data_mismatch"]);
});

test("takeover: the next holder's refusal of a resent write is definite only if the write is invalid", () => {
  const { takeover, results, submit, link } = createHandle();
  [COMMIT, COMMIT].forEach(submit);
  link();
  takeover.linkLost();
  link();
  takeover.answered(1, failedOutcome("disk_full", "full"));
  takeover.answered(2, failedOutcome("invalid_argument", "not a number"));
  expect(results).toEqual(["outcome_unknown", "invalid_argument"]);
});

test("takeover: a silent holder is named after the timeout, which continues across takeovers", () => {
  const { takeover, results, messages, submit, link, wait } = createHandle();
  [COMMIT, PROBE].forEach(submit);
  link();
  wait(TIMEOUT_MS / 2);
  takeover.linkLost();
  const second = link();
  wait(TIMEOUT_MS / 2);
  expect(results).toEqual(["pending", "pending"]);
  wait(CLIENT_TICK_MS);
  expect([results, second.isClosed]).toEqual([["outcome_unknown", "deadline_exceeded"], true]);
  expect(messages[1]).toBe("no answer within 5000 ms: process 7 does not answer");
});

test("takeover: the first handshake restarts the timeout, and a watch that times out keeps the link", () => {
  const { results, submit, link, wait } = createHandle();
  submit(WATCH);
  wait(TIMEOUT_MS / 2);
  const first = link();
  wait(TIMEOUT_MS);
  expect(results).toEqual(["pending"]);
  wait(CLIENT_TICK_MS);
  expect([results, first.cancelled, first.isClosed]).toEqual([["deadline_exceeded"], [1], false]);
});

test("takeover: operations beyond the window wait without a timeout while the holder answers, and long polls pass them", () => {
  const { takeover, results, submit, link, wait } = createHandle();
  Array.from({ length: 3 * COMMIT_WINDOW_MAX }, () => submit(COMMIT));
  const { sent } = link();
  const watchId = submit(WATCH);
  expect([sent.length, sent.at(-1)?.requestId]).toEqual([COMMIT_WINDOW_MAX + 1, watchId]);
  let answeredId = 0;
  wait(3 * COMMIT_WINDOW_MAX * CLIENT_TICK_MS, () => takeover.answered(++answeredId, DONE));
  expect(new Set(results.slice(0, -1))).toEqual(new Set(["done"]));
});

test("takeover: a holder that cannot share is reported before the timeout, and a busy one is waited for", () => {
  for (const [kind, early, late] of [
    ["refusing", "data_locked", "data_locked"],
    ["busy", "pending", "deadline_exceeded"],
  ] as const) {
    const { takeover, results, submit, wait } = createHandle();
    const block = (): void => takeover.attemptBlocked({ kind, message: "in use" });
    submit(COMMIT);
    wait(REFUSAL_WAIT_MS + CLIENT_TICK_MS, block);
    expect(results).toEqual([early]);
    wait(TIMEOUT_MS, block);
    expect(results).toEqual([late]);
  }
});

test("takeover: this thread's own recovery times out a call, but not an open", () => {
  const { takeover, results, submit, wait } = createHandle();
  [PROBE, COMMIT].forEach(submit);
  takeover.attemptWaits({ kind: "opening", message: "recovering" });
  wait(10 * TIMEOUT_MS);
  expect(results).toEqual(["pending", "deadline_exceeded"]);
});

test("takeover: a cancelled poll is cancelled at the holder, and a link that comes after the end is closed", () => {
  const { takeover, results, submit, link } = createHandle();
  [WATCH, WATCH].forEach(submit);
  const first = link();
  takeover.cancel(1, { code: "closed", message: "cancelled" });
  takeover.linkLost();
  takeover.end({ code: "closed", message: "closed" });
  expect([first.cancelled, link().isClosed, results]).toEqual([[1], true, ["closed", "closed"]]);
});

test.for(Array.from({ length: 200 }, (_, seed) => seed))(
  "takeover: with the events of seed %i, each commit is applied as its outcome says, and in order",
  (seed) => {
    const random = createPrng(seed);
    const { takeover, attempts, results, submit, link, wait } = createHandle();
    /** The store: the request that was applied under each sequence number. */
    const applied = new Map<number | undefined, number>();
    let current: RecordingLink | undefined;
    let endedAttempts = 0;
    const endAttempt = (end: () => void) => (): void => {
      if (attempts.count > endedAttempts) {
        endedAttempts++;
        end();
      }
    };
    const connect = endAttempt(() => {
      current = link();
    });
    const apply = (isAnswered: boolean): void => {
      const next = current?.isClosed === false ? current.sent.shift() : undefined;
      if (next !== undefined) {
        expect(applied.get(next.sequence) ?? next.requestId).toBe(next.requestId);
        applied.set(next.sequence, next.requestId);
        void (isAnswered ? takeover.answered(next.requestId, DONE) : takeover.linkLost());
      }
    };
    const events = [
      ...Array.from({ length: 3 }, () => [() => submit(COMMIT), () => apply(true), connect]).flat(),
      () => apply(false),
      () => takeover.linkLost(),
      () => wait(random.integer(0, TIMEOUT_MS)),
      endAttempt(() => takeover.attemptBlocked({ kind: "busy", message: "busy" })),
      endAttempt(() => takeover.attemptBlocked({ kind: "refusing", message: "another user" })),
      endAttempt(() => takeover.attemptFailed({ code: "disk_full", message: "full" })),
    ];
    for (let step = 0; step < 100; step++) {
      mustExist(events[random.integer(0, events.length - 1)], "an event")();
      expect(attempts.count - endedAttempts, "attempts in flight").toBeLessThanOrEqual(1);
    }
    connect();
    for (let step = 0; step < results.length; step++) {
      apply(true);
    }
    const order = [...applied.values()];
    expect(order).toEqual([...new Set(order)].toSorted((a, b) => a - b));
    const known = results.flatMap((result, index) => (result === "outcome_unknown" ? [] : [{ result, id: index + 1 }]));
    expect(
      known.filter(({ result, id }) => result === "pending" || (result === "done") !== order.includes(id)),
    ).toEqual([]);
  },
);

// How a session delivers a large frame of outcomes, on the real event loop.
import { setImmediate as nextIteration } from "node:timers/promises";
import { KvorumError, mustExist, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { KvConnection, SessionEvents } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { type ClientClock, SYSTEM_CLOCK } from "./client-clock.ts";
import { HistoryPin } from "./history-pin.ts";
import { PendingOperation } from "./pending-operation.ts";
import { RemoteDatacenter } from "./remote-datacenter.ts";
import { Session, type SessionEnd } from "./session.ts";

const OPERATION: Operation = { kind: "list_databases", timeoutMs: 5_000 };
const OUTCOME: Outcome = { kind: "databases", databases: [] };

/** A session whose node answers when the test says so. */
class TestSession {
  readonly session: Session;
  /** The number of operations in each frame. */
  readonly frames: number[] = [];
  readonly ends: SessionEnd[] = [];
  delivered = 0;
  readonly #unanswered: number[] = [];
  #events: SessionEvents | undefined;

  constructor(clock: ClientClock = SYSTEM_CLOCK) {
    const connection: Pick<KvConnection, "openSession"> = {
      openSession: (events) => {
        this.#events = events;
        return {
          send: (items) => {
            this.frames.push(items.length);
            this.#unanswered.push(...items.map(({ requestId }) => requestId));
          },
          close: () => undefined,
        };
      },
    };
    const place = { datacenter: parseDatacenterId("a"), region: parseRegion("us-east4"), named: true, voter: true };
    this.session = new Session({
      blockedMs: () => 0,
      target: new RemoteDatacenter({ ...place, connection: connection as KvConnection, pin: new HistoryPin() }),
      clock,
      handlers: { onOutcome: (pending, outcome) => pending.resolve(outcome), onEnd: (end) => this.ends.push(end) },
    });
  }

  /** Starts `callers`, each of which runs `operations` one after the other, and waits for their first frame. */
  async start({ callers, operations }: { readonly callers: number; readonly operations: number }): Promise<void> {
    for (let i = 0; i < callers; i++) {
      void this.#call(operations);
    }
    await nextIteration();
  }

  /** Answers the oldest operations in one frame. */
  answer(count: number): void {
    const outcomes = this.#unanswered.splice(0, count).map((requestId) => ({ requestId, outcome: OUTCOME }));
    mustExist(this.#events, "the stream").onOutcomes(outcomes);
  }

  async #call(operations: number): Promise<void> {
    for (let i = 0; i < operations; i++) {
      const { promise, resolve } = Promise.withResolvers<Outcome>();
      this.session.send(new PendingOperation({ operation: OPERATION, deadlineAtMs: 0, resolve }), OPERATION);
      await promise;
      this.delivered++;
    }
  }
}

test("session: callers that wait for their outcomes settle into two batches", async () => {
  const node = new TestSession();
  await node.start({ callers: 256, operations: 10 });
  for (const count of [256, 128, 128]) {
    node.answer(count);
    await nextIteration();
    await nextIteration();
  }
  expect(node.frames).toEqual([256, 128, 128, 128, 128]);
});

test("session: a small frame is not split", async () => {
  const node = new TestSession();
  await node.start({ callers: 64, operations: 2 });
  node.answer(64);
  await nextIteration();
  expect(node.frames).toEqual([64, 64]);
});

test("session: independent requests all get their outcomes before the event loop continues", async () => {
  const node = new TestSession();
  await node.start({ callers: 256, operations: 1 });
  const deliveredAtNextCallback = new Promise((resolve) => setImmediate(() => resolve(node.delivered)));
  node.answer(256);
  expect(await deliveredAtNextCallback).toBe(256);
});

test("session: the second part is delivered even if a test runner has faked process.nextTick", async () => {
  const node = new TestSession({ ...SYSTEM_CLOCK, callAfterMicrotasks: () => undefined });
  await node.start({ callers: 256, operations: 1 });
  node.answer(256);
  await nextIteration();
  expect(node.delivered).toBe(256);
});

test("session: an outcome that has arrived is not lost when the stream ends", async () => {
  const node = new TestSession();
  await node.start({ callers: 256, operations: 1 });
  node.answer(250);
  node.session.end(new KvorumError("unreachable", "the stream broke"), { reachable: false });
  await nextIteration();
  expect([node.delivered, node.ends.map(({ lost }) => lost.length)]).toEqual([250, [6]]);
});

import { createEpoch, createInstantMs, createLogIndex, parseRegion } from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import { type ClientContext, type Operation, type Outcome, QUEUE_LEASE_MS } from "@kvorum/kv";
import { expect, test } from "vitest";
import { HeldMessages } from "./held-messages.ts";
import { VirtualClock } from "./testing/virtual-clock.ts";

const CONTEXT: ClientContext = { clientRegion: parseRegion("here"), source: "sdk" };
const MESSAGE = {
  versionstamp: createVersionstamp({ epoch: createEpoch(0), index: createLogIndex(7), position: 0 }),
  position: 0,
  delivery: 1,
};
const LONG_MS = 120_000;

/** A listener's connection on virtual time, to a leader that delivers one message and records its keep-alives. */
function connect() {
  const clock = new VirtualClock();
  const link = { computes: false, isCut: false };
  const words: { readonly atMs: number; readonly deliveries: number }[] = [];
  const leader = { leads: true };
  const held = new HeldMessages({
    clock,
    connection: {
      pingProcess: (onAnswer) => void (link.computes || onAnswer()),
      pingHost: (onAnswer) => void (link.isCut || onAnswer()),
    },
    gateway: {
      submit: (operation, _context, onOutcome) => onOutcome(answer(operation)),
    },
  });
  const answer = (operation: Operation): Outcome => {
    if (!leader.leads) {
      return { kind: "failed", code: "no_leader", message: "an election", leader: null };
    }
    const isTake = operation.kind === "queue" && operation.step.kind === "take";
    if (operation.kind === "queue" && operation.step.kind === "keep") {
      words.push({ atMs: clock.now(), deliveries: operation.step.deliveries.length });
    }
    return { kind: "queue", deliveries: isTake ? [{ ...MESSAGE, payload: new Uint8Array(1) }] : [] };
  };
  const step = (queueStep: Extract<Operation, { kind: "queue" }>["step"]): void =>
    held.submit({ kind: "queue", step: queueStep, timeoutMs: 1_000 }, CONTEXT, () => undefined);
  return { clock, link, leader, words, held, step };
}

/** The longest gap without a keep-alive since the message was delivered. */
function longestSilenceMs({ words, clock }: ReturnType<typeof connect>): number {
  const instants = [0, ...words.map(({ atMs }) => atMs), clock.now()];
  return Math.max(...instants.slice(1).map((atMs, i) => atMs - (instants[i] ?? 0)));
}

test("held messages: a blocked listener keeps its messages indefinitely", () => {
  const connection = connect();
  connection.link.computes = true;
  connection.step({ kind: "take", messagesMax: 1 });
  connection.clock.advance(LONG_MS);
  expect(longestSilenceMs(connection)).toBeLessThan(QUEUE_LEASE_MS);
});

test("held messages: the node sends no keep-alive for a responsive listener", () => {
  const connection = connect();
  connection.step({ kind: "take", messagesMax: 1 });
  connection.clock.advance(LONG_MS);
  expect(connection.words).toEqual([]);
});

test("held messages: finished messages and those of a disconnected listener are released", () => {
  for (const end of [
    (connection: ReturnType<typeof connect>) =>
      connection.step({ kind: "finish", deliveries: [{ ...MESSAGE, ok: true }] }),
    (connection: ReturnType<typeof connect>) => connection.held.end(),
  ]) {
    const connection = connect();
    connection.link.computes = true;
    connection.step({ kind: "take", messagesMax: 1 });
    end(connection);
    connection.clock.advance(LONG_MS);
    expect(connection.words).toEqual([]);
  }
});

test("held messages: a listener that reconnects reclaims its messages", () => {
  const connection = connect();
  connection.step({ kind: "keep", deliveries: [MESSAGE] });
  connection.link.computes = true;
  connection.clock.advance(LONG_MS);
  expect(longestSilenceMs(connection)).toBeLessThan(QUEUE_LEASE_MS);
});

test("held messages: no keep-alive is sent for a listener whose host is unreachable", () => {
  const connection = connect();
  connection.link.computes = true;
  connection.step({ kind: "take", messagesMax: 1 });
  connection.link.isCut = true;
  connection.clock.advance(LONG_MS);
  expect(connection.words).toEqual([]);
});

test("held messages: a keep-alive that finds no leader is retried well within a lease", () => {
  const connection = connect();
  connection.link.computes = true;
  connection.step({ kind: "take", messagesMax: 1 });
  connection.leader.leads = false;
  connection.clock.advance(LONG_MS);
  connection.leader.leads = true;
  connection.clock.advance(QUEUE_LEASE_MS / 2);
  expect(connection.words.length).toBeGreaterThan(0);
});

test("held messages: if this process was busy itself, it renews a lease without waiting for its ping", () => {
  const [steps, timers]: [string[], (() => void)[]] = [[], []];
  let nowMs = 0;
  const held = new HeldMessages({
    clock: {
      now: () => createInstantMs(nowMs),
      callAt: (_, callback) => {
        timers.push(callback);
        return () => undefined;
      },
    },
    connection: { pingProcess: () => undefined, pingHost: (onAnswer) => onAnswer() },
    gateway: { submit: (operation) => void steps.push(operation.kind === "queue" ? operation.step.kind : "") },
  });
  held.observe({ step: { kind: "take", messagesMax: 1 } }, CONTEXT, [MESSAGE]);
  nowMs = QUEUE_LEASE_MS - 1;
  timers.pop()?.();
  expect(steps).toEqual(["keep"]);
});

test("held messages: after a lost ping, messages that the listener never received are released", () => {
  const connection = connect();
  connection.link.computes = true;
  connection.step({ kind: "take", messagesMax: 1 });
  connection.clock.advance(QUEUE_LEASE_MS);
  connection.link.computes = false;
  connection.clock.advance(LONG_MS);
  expect(connection.words.at(-1)?.atMs).toBeLessThan(3 * QUEUE_LEASE_MS);
});

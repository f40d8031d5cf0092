// Contract tests for the peer transport port, run in an environment that each adapter provides.
import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  createWallMs,
  type DatacenterId,
  parseDatacenterId,
} from "@kvorum/base";
import { createEntry, type Entry } from "@kvorum/raft";
import type { MessageHandler, PeerLane, PeerMessage, PeerTransport } from "@kvorum/replica";
import { expect, test } from "vitest";
import { laneOf } from "../peer-lane.ts";

export const [A, B, C] = ["dc-a", "dc-b", "dc-c"].map(parseDatacenterId) as [DatacenterId, DatacenterId, DatacenterId];

export interface Received {
  readonly from: DatacenterId;
  readonly message: PeerMessage;
}

/** Records the messages that a datacenter's processes have received. */
export class Inbox {
  readonly messages: Received[] = [];
  /** The lane of each message part received. */
  readonly parts: PeerLane[] = [];

  /** The handler for one process. `reply` is called with each message after it is recorded. */
  handler(reply?: (from: DatacenterId, message: PeerMessage) => void): MessageHandler {
    return (from, message) => {
      if (message.kind === "part") {
        this.parts.push(message.lane);
      } else {
        this.messages.push({ from, message });
        reply?.(from, message);
      }
    };
  }
}

/** Three datacenters A, B and C, all initially stopped. */
export interface PeerWorld extends AsyncDisposable {
  /** Starts a process, whose messages are added to `received`. `reply` is called with each after it is recorded. */
  start(id: DatacenterId, reply?: (from: DatacenterId, message: PeerMessage) => void): Promise<PeerTransport>;
  /** Kills the process immediately, like kill -9. */
  stop(id: DatacenterId): Promise<void>;
  /** Everything that this datacenter's processes received, in order. */
  received(id: DatacenterId): readonly Received[];
  /** Like `received`, for message parts. */
  parts(id: DatacenterId): readonly PeerLane[];
  /** Cuts, or heals, the directed link. */
  cut(from: DatacenterId, to: DatacenterId): void;
  heal(from: DatacenterId, to: DatacenterId): void;
  /** Advances time slightly. */
  step(): Promise<void>;
}

const MEBIBYTE = 1024 * 1024;

/** Runs the suite; `name` is the adapter's, for the test titles. */
export function testPeerTransport(name: string, createWorld: () => PeerWorld): void {
  testDelivery(name, createWorld);
  testLoss(name, createWorld);
}

function testDelivery(name: string, createWorld: () => PeerWorld): void {
  test(`${name}: messages of a lane arrive in the order in which they were sent, each once`, async () => {
    await using world = createWorld();
    const [a] = await startAll(world, [A, B]);
    for (let i = 1; i <= 2_000; i++) {
      a.send(B, ping(i));
      a.send(B, credit(i));
      a.send(B, heartbeat(A, B, i));
    }
    await until(world, () => world.received(B).length === 6_000);
    for (const lane of ["raft", "ship", "forward"] as const) {
      expect(numbersOn(world.received(B), lane)).toEqual(Array.from({ length: 2_000 }, (_, i) => i + 1));
    }
    expect(world.received(B).every(({ from }) => from === A)).toBe(true);
  });

  test(`${name}: an answer reaches the one that asked`, async () => {
    await using world = createWorld();
    const a = await world.start(A);
    const b = await world.start(B, (from, message) => {
      if (message.kind === "ping") {
        b.send(from, { kind: "pong", pingId: message.pingId });
      }
    });
    await sendUntil(
      world,
      () => a.send(B, ping(7)),
      () => world.received(A).length > 0,
    );
    expect(world.received(A)[0]).toEqual({ from: B, message: { kind: "pong", pingId: 7 } });
  });

  test(`${name}: large messages arrive whole and in order, and are heard of before`, async () => {
    await using world = createWorld();
    const [a] = await startAll(world, [A, B]);
    const entries = [1, 2, 3, 4, 5, 6].map((index) => bigEntry(index, 2 * MEBIBYTE));
    for (const entry of entries) {
      a.send(B, append(A, B, [entry]));
    }
    await until(world, () => world.received(B).length === entries.length);
    expect(world.parts(B).length).toBeGreaterThan(10 * entries.length);
    expect(new Set(world.parts(B))).toEqual(new Set(["raft"]));
    const arrived = world.received(B).flatMap(({ message }) => entriesOf(message));
    expect(arrived.map(({ index }) => index)).toEqual([1, 2, 3, 4, 5, 6]);
    expect(arrived.every((entry, i) => Buffer.compare(entry.frame, entries[i]?.frame ?? Buffer.alloc(0)) === 0)).toBe(
      true,
    );
  });
}

function testLoss(name: string, createWorld: () => PeerWorld): void {
  test(`${name}: a message to a datacenter that is not known or not there is dropped without an error`, async () => {
    await using world = createWorld();
    const [a] = await startAll(world, [A, B]);
    a.send(parseDatacenterId("nowhere"), ping(1));
    a.send(C, ping(2));
    a.send(B, ping(3));
    await until(world, () => world.received(B).length === 1);
    expect(numbersOn(world.received(B), "forward")).toEqual([3]);
  });

  test(`${name}: a peer that is not there blocks none that is`, async () => {
    await using world = createWorld();
    const [a] = await startAll(world, [A, B]);
    for (let i = 1; i <= 500; i++) {
      a.send(C, shipEntries([bigEntry(i, 10_000)]));
      a.send(C, credit(i));
      a.send(B, credit(i));
    }
    await until(world, () => world.received(B).length === 500);
    expect(world.received(C)).toEqual([]);
  });

  test(`${name}: after a peer restarted, messages flow again, none of them twice`, async () => {
    await using world = createWorld();
    const [a] = await startAll(world, [A, B]);
    let next = 0;
    const send = (): void => a.send(B, ping(++next));
    await sendUntil(world, send, () => world.received(B).length > 3);
    await world.stop(B);
    send();
    await world.step();
    const before = world.received(B).length;
    await world.start(B);
    await sendUntil(world, send, () => world.received(B).length > before + 3);
    const numbers = numbersOn(world.received(B), "forward");
    expect(numbers).toEqual([...new Set(numbers)].sort((x, y) => x - y));
  });

  test(`${name}: a cut link carries nothing one way, everything the other, and again both when it heals`, async () => {
    await using world = createWorld();
    const [a, b] = await startAll(world, [A, B]);
    await sendUntil(
      world,
      () => a.send(B, ping(1)),
      () => world.received(B).length > 0,
    );
    world.cut(A, B);
    const before = world.received(B).length;
    a.send(B, ping(2));
    await sendUntil(
      world,
      () => b.send(A, ping(3)),
      () => world.received(A).length > 0,
    );
    a.send(B, ping(4));
    await world.step();
    expect(world.received(B)).toHaveLength(before);
    world.heal(A, B);
    await sendUntil(
      world,
      () => a.send(B, ping(5)),
      () => world.received(B).length > before,
    );
    expect(numbersOn(world.received(B).slice(before), "forward").every((pingId) => pingId === 5)).toBe(true);
  });
}

async function startAll(
  world: PeerWorld,
  ids: readonly [DatacenterId, DatacenterId],
): Promise<[PeerTransport, PeerTransport]> {
  return [await world.start(ids[0]), await world.start(ids[1])];
}

async function until(world: PeerWorld, holds: () => boolean): Promise<void> {
  while (!holds()) {
    await world.step();
  }
}

/** Delivery is best effort while connecting, so resend at each step until `holds` returns true. */
async function sendUntil(world: PeerWorld, send: () => void, holds: () => boolean): Promise<void> {
  while (!holds()) {
    send();
    await world.step();
  }
}

function ping(pingId: number): PeerMessage {
  return { kind: "ping", pingId };
}

function credit(bytes: number): PeerMessage {
  const askedAtMs = createInstantMs(bytes);
  return { kind: "ship_credit", isIdle: false, subscription: 1, durableIndex: createLogIndex(bytes), bytes, askedAtMs };
}

function heartbeat(from: DatacenterId, to: DatacenterId, round: number): PeerMessage {
  const message = {
    kind: "heartbeat",
    from,
    to,
    term: createTerm(3),
    commitIndex: createLogIndex(0),
    round,
  } as const;
  return { kind: "raft", epoch: createEpoch(0), message };
}

function append(from: DatacenterId, to: DatacenterId, entries: readonly Entry[]): PeerMessage {
  const prevIndex = createLogIndex((entries[0]?.index ?? 1) - 1);
  const fields = { term: createTerm(3), prevIndex, prevTerm: createTerm(3), commitIndex: createLogIndex(0) };
  return { kind: "raft", epoch: createEpoch(0), message: { kind: "append", from, to, ...fields, entries } };
}

function shipEntries(entries: readonly Entry[]): PeerMessage {
  const leader = { leader: A, term: createTerm(3) };
  const commit = {
    commitAtMs: [],
    nextIndex: createLogIndex(9),
    commitIndex: createLogIndex(9),
    asOfMs: createInstantMs(Number.NaN),
  };
  const proof = { echoMs: createInstantMs(Number.NaN), completeAgeMs: Number.NaN, digest: null };
  return { kind: "ship_entries", subscription: 1, epoch: createEpoch(0), entries, ...commit, ...leader, ...proof };
}

function bigEntry(index: number, payloadBytes: number): Entry {
  const payload = new Uint8Array(payloadBytes).fill(index % 256);
  const position = { epoch: createEpoch(0), term: createTerm(3), index: createLogIndex(index) };
  return createEntry({ ...position, kind: "commands", leaderTimeMs: createWallMs(1), payload });
}

function entriesOf(message: PeerMessage): readonly Entry[] {
  return message.kind === "raft" && message.message.kind === "append" ? message.message.entries : [];
}

function numbersOn(received: readonly Received[], lane: PeerLane): readonly number[] {
  return received.filter(({ message }) => laneOf(message) === lane).map(({ message }) => numberOf(message));
}

function numberOf(message: PeerMessage): number {
  switch (message.kind) {
    case "ping":
    case "pong":
      return message.pingId;
    case "ship_credit":
      return message.bytes;
    case "raft":
      return message.message.kind === "heartbeat" ? message.message.round : Number.NaN;
    default:
      return Number.NaN;
  }
}

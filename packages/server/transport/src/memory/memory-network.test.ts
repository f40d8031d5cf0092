// Runs the contract tests on the memory network, on virtual time.
import { addMs, type DatacenterId, mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { A, B, C, Inbox, type PeerWorld, testPeerTransport } from "../testing/peer-transport-contract.ts";
import { VirtualClock } from "../testing/virtual-clock.ts";
import { MemoryNetwork, type SendOnPath } from "./memory-network.ts";

const DELAY_MS = 3;
const STEP_MS = 5;

/** A path on which each message takes the next delay; null loses it. */
function pathWith(clock: VirtualClock, nextDelayMs: () => number | null): SendOnPath {
  return (_, __, onSent) => {
    const delayMs = nextDelayMs();
    const onArrival = onSent(delayMs === null ? null : addMs(clock.now(), delayMs));
    if (delayMs !== null && onArrival !== undefined) {
      clock.callAt(addMs(clock.now(), delayMs), onArrival);
    }
  };
}

function createMemoryWorld(): PeerWorld {
  const clock = new VirtualClock();
  const cuts = new Set<string>();
  const inboxes = new Map<DatacenterId, Inbox>([A, B, C].map((id) => [id, new Inbox()]));
  const network = new MemoryNetwork({
    clock,
    openPath: ({ from, to }) => pathWith(clock, () => (cuts.has(`${from} ${to}`) ? null : DELAY_MS)),
  });
  const inboxOf = (id: DatacenterId): Inbox => mustExist(inboxes.get(id), `the inbox of ${id}`);
  return {
    start: async (id, reply) => {
      const transport = network.attach(id);
      transport.onMessage(inboxOf(id).handler(reply));
      return transport;
    },
    stop: async (id) => network.detach(id),
    received: (id) => inboxOf(id).messages,
    parts: (id) => inboxOf(id).parts,
    cut: (from, to) => void cuts.add(`${from} ${to}`),
    heal: (from, to) => void cuts.delete(`${from} ${to}`),
    step: async () => clock.advance(STEP_MS),
    [Symbol.asyncDispose]: async () => undefined,
  };
}

testPeerTransport("memory network", createMemoryWorld);

test("memory network: messages in flight to a stopped process are lost, even if it restarts", () => {
  const clock = new VirtualClock();
  const network = new MemoryNetwork({ clock, openPath: () => pathWith(clock, () => DELAY_MS) });
  const arrivals: string[] = [];
  network.attach(B);
  network.attach(A).send(B, { kind: "ping", pingId: 1 });
  network.detach(B);
  network.attach(B).onMessage((_, message) => arrivals.push(message.kind));
  clock.advance(1_000);
  expect(arrivals).toEqual([]);
});

test("memory network: a stopped process's messages arrive, but not after its successor's (seed 1060221)", () => {
  const clock = new VirtualClock();
  const delaysMs = [1, 10, 5];
  const network = new MemoryNetwork({
    clock,
    openPath: () => pathWith(clock, () => delaysMs.shift() ?? 0),
  });
  const pingIds: number[] = [];
  network.attach(B).onMessage((_, message) => pingIds.push(message.kind === "ping" ? message.pingId : -1));
  const stopped = network.attach(A);
  stopped.send(B, { kind: "ping", pingId: 1 });
  stopped.send(B, { kind: "ping", pingId: 2 });
  network.attach(A).send(B, { kind: "ping", pingId: 3 });
  clock.advance(1_000);
  expect(pingIds).toEqual([1, 3]);
});

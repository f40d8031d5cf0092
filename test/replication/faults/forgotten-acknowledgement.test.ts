// A voter acknowledges a durable write, but the acknowledgement is delayed. The voter loses its disk, restarts and
// begins recovery. The old acknowledgement must then be ignored, or the write commits with only one durable copy.
import { type DatacenterId, parseDatacenterId } from "@kvorum/base";
import type { PeerMessage } from "@kvorum/replica";
import { MemoryNetwork } from "@kvorum/transport";
import { expect, test, vi } from "vitest";
import { ReplicaCluster, setOperation } from "../../support/replica-cluster.ts";

const VOTERS = ["local-a", "local-b", "local-c"].map(parseDatacenterId);

test("recovery: an acknowledgement from a wiped disk does not count", async () => {
  const wire = new SlowWire();
  const cluster = new ReplicaCluster({ seed: 1, topology: "local" });
  const leader = await cluster.untilLeader();
  await cluster.outcomeOf(leader, setOperation("first", "write"));
  await cluster.untilCaughtUp();
  const [away, wiped] = VOTERS.filter((id) => id !== leader) as [DatacenterId, DatacenterId];
  const lastIndexOf = (id: DatacenterId): number => cluster.statusOf(id).lastIndex;

  // One voter is partitioned; the other has the write, and its acknowledgement is in flight when its disk is lost.
  cluster.cutOff(away);
  wire.slowDown(wiped, leader);
  const pending = cluster.submit(leader, setOperation("second", "write"));
  await cluster.clock.advance(10);
  expect(lastIndexOf(wiped)).toBe(lastIndexOf(leader));
  cluster.wipe(wiped);
  cluster.start(wiped);
  await cluster.clock.advance(1_000);
  wire.speedUp();
  await cluster.clock.advance(10);
  const copies = VOTERS.filter((id) => lastIndexOf(id) === lastIndexOf(leader)).length;
  expect.soft({ outcome: pending.outcome?.kind, copies }).not.toEqual({ outcome: "committed", copies: 1 });

  cluster.heal();
  await cluster.clock.advance(60_000);
  expect(VOTERS.map(lastIndexOf)).toEqual(VOTERS.map(() => lastIndexOf(leader)));
});

/** Delays one datacenter's responses to another's Raft messages. Messages in flight outlive their sender. */
class SlowWire {
  readonly #handlers = new Map<DatacenterId, (from: DatacenterId, message: PeerMessage) => void>();
  #slow: { readonly from: DatacenterId; readonly to: DatacenterId } | null = null;
  #late: (() => void)[] = [];

  constructor() {
    const { attach } = MemoryNetwork.prototype;
    const handlers = this.#handlers;
    const isSlow = (from: DatacenterId, to: DatacenterId, message: PeerMessage): boolean =>
      from === this.#slow?.from && to === this.#slow.to && message.kind === "raft" && isAnswer(message.message.kind);
    const keep = (from: DatacenterId, to: DatacenterId, message: PeerMessage): unknown =>
      this.#late.push(() => handlers.get(to)?.(from, message));
    vi.spyOn(MemoryNetwork.prototype, "attach").mockImplementation(function (this: MemoryNetwork, id) {
      const transport = attach.call(this, id);
      return {
        send: (to, message) => void (isSlow(id, to, message) ? keep(id, to, message) : transport.send(to, message)),
        onMessage: (handler) => {
          handlers.set(id, handler);
          transport.onMessage(handler);
        },
      };
    });
  }

  slowDown(from: DatacenterId, to: DatacenterId): void {
    this.#slow = { from, to };
  }

  /** Delivers the delayed messages in order. */
  speedUp(): void {
    this.#slow = null;
    for (const deliver of this.#late.splice(0)) {
      deliver();
    }
  }
}

/** As in the gRPC transport, these return on the connection that the leader dialed. */
function isAnswer(kind: string): boolean {
  return kind === "append_response" || kind === "heartbeat_response" || kind === "vote_response";
}

// C returns after a forced failover and asks A where its log forked. The response, which tells it to rejoin, is
// delayed. C learns of the new epoch from another message, joins and votes. A and C commit a write. Acting on the late
// response would make C drop that acknowledged write.
import { type DatacenterId, parseDatacenterId } from "@kvorum/base";
import type { PeerMessage } from "@kvorum/replica";
import { MemoryNetwork } from "@kvorum/transport";
import { expect, test, vi } from "vitest";
import { getOperation, ReplicaCluster, setOperation, textOf } from "../../support/replica-cluster.ts";

const A = parseDatacenterId("europe-west4-a");
const B = parseDatacenterId("europe-west4-b");
const C = parseDatacenterId("europe-west4-c");

test("forced failover: a late response does not make a voter drop acknowledged writes", async () => {
  const shipping = slowShipping(A, C);
  const cluster = new ReplicaCluster({ seed: 1, topology: "three-continents" });
  await cluster.untilLeader();
  await cluster.mustWrite("us-west1-a", "before");
  await cluster.untilCaughtUp();

  // One more write reaches only learner C; then the primary region fails permanently, and C temporarily.
  const partitioned = { from: "us-west1", bothWays: true, partitioned: true } as const;
  cluster.sim.network.change({ changes: [A, B, "asia-northeast1"].map((to) => ({ ...partitioned, to })) });
  await cluster.mustWrite("us-west1-a", "unshipped");
  await cluster.clock.runUntil(() => cluster.statusOf(C).appliedIndex > cluster.statusOf(A).lastIndex, soon);
  for (const id of ["us-west1-a", "us-west1-b", "us-west1-c", C]) {
    cluster.crash(id);
  }
  await cluster.control(A, { kind: "begin_epoch", voters: [A, B, C], isPrimaryDown: true });

  // C votes in the new epoch before it receives A's response.
  shipping.hold();
  cluster.start(C);
  const votes = (): boolean => cluster.isUp(C) && cluster.statusOf(C).role === "follower";
  await cluster.clock.runUntil(() => votes() && !cluster.statusOf(C).isRecovering, soon);
  expect(shipping.held.map(({ kind }) => kind)).toContain("ship_diverged");

  // Without B, the next write is only on A and C. The response arrives once C has the write.
  cluster.cutOff(B);
  const { lastIndex } = cluster.statusOf(C);
  const pending = cluster.submit(A, setOperation("acknowledged", "yes"));
  await cluster.clock.runUntil(() => cluster.statusOf(C).lastIndex > lastIndex, soon);
  shipping.release();
  await cluster.clock.runUntil(() => pending.outcome !== undefined, soon);
  expect(pending.outcome).toMatchObject({ kind: "committed", datacentersDurable: 2 });

  cluster.crash(A);
  cluster.heal();
  await cluster.clock.advance(15_000);
  expect(textOf(await cluster.outcomeOf(B, getOperation("acknowledged", "strong")))).toBe("yes");
});

const soon = { withinMs: 20_000, what: "the next step of the test" };

/** Buffers the shipping lane from one datacenter to another between `hold` and `release`, in order. */
function slowShipping(from: DatacenterId, to: DatacenterId) {
  const held: PeerMessage[] = [];
  let isHeld = false;
  let deliver = (_message: PeerMessage): void => undefined;
  const { attach } = MemoryNetwork.prototype;
  vi.spyOn(MemoryNetwork.prototype, "attach").mockImplementation(function (this: MemoryNetwork, id) {
    const transport = attach.call(this, id);
    if (id !== from) {
      return transport;
    }
    deliver = (message) => transport.send(to, message);
    const isSlow = (receiver: DatacenterId, { kind }: PeerMessage): boolean =>
      isHeld && receiver === to && /^(ship|snapshot)_/.test(kind);
    return {
      ...transport,
      send: (receiver, message) =>
        isSlow(receiver, message) ? void held.push(message) : transport.send(receiver, message),
    };
  });
  return {
    held,
    hold: (): void => {
      isHeld = true;
    },
    release: (): void => {
      isHeld = false;
      held.splice(0).forEach(deliver);
    },
  };
}

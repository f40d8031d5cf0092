// One datacenter of the lost region returns alone, as a leaderless voter of the old epoch. On the lane that carries
// announcements it contacts only the other old voters, but must still learn of the new epoch.
import { MemoryNetwork } from "@kvorum/transport";
import { expect, test, vi } from "vitest";
import { isAnswer, laneOf } from "../../../packages/server/transport/src/peer-lane.ts";
import { ReplicaCluster } from "../../support/replica-cluster.ts";

test("forced failover: a lone survivor of the lost region learns of the new epoch, and everything in it", async () => {
  answerOnlyWhoDialed();
  const cluster = new ReplicaCluster({ seed: 1 });
  await cluster.mustWrite(await cluster.untilLeader(), "before");
  await cluster.untilCaughtUp();
  for (const id of ["us-east4-a", "us-east4-b", "us-east4-c"]) {
    cluster.crash(id);
  }
  const voters = cluster.topology.regions[1]?.datacenters ?? [];
  await cluster.control("europe-west3-a", { kind: "begin_epoch", voters, isPrimaryDown: false });
  await cluster.mustWrite("europe-west3-a", "after");

  cluster.start("us-east4-c");
  await cluster.clock.advance(5 * 60_000);
  const { epoch, appliedIndex } = cluster.statusOf("europe-west3-a");
  expect(cluster.statusOf("us-east4-c")).toMatchObject({ epoch, appliedIndex, role: "learner" });
});

/** Makes the in-memory network behave like gRPC: a response does not open a connection. */
function answerOnlyWhoDialed(): void {
  const { attach } = MemoryNetwork.prototype;
  const dialed = new Map<string, Set<string>>();
  vi.spyOn(MemoryNetwork.prototype, "attach").mockImplementation(function (this: MemoryNetwork, id) {
    const own = new Set<string>();
    dialed.set(id, own);
    const transport = attach.call(this, id);
    return {
      onMessage: (handler) => transport.onMessage(handler),
      send: (to, message) => {
        if (!isAnswer(message)) {
          own.add(`${to} ${laneOf(message)}`);
        }
        if (!isAnswer(message) || dialed.get(to)?.has(`${id} ${laneOf(message)}`)) {
          transport.send(to, message);
        }
      },
    };
  });
}

// Liveness under load: once a link's capacity exceeds the demand, the backlog behind it shrinks at about their difference. The
// faults of a run leave backlogs that drain in a round trip, so this builds one behind a thin link.
import { type DatacenterId, mustExist } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import type { Operation } from "@kvorum/kv";
import { caughtUpIndexOf, type Replica } from "@kvorum/replica";
import { CATCH_UP } from "../limits.ts";
import type { Violation } from "../trace/violation.ts";
import type { SimulatedWorld } from "../world/world.ts";

export const LARGE_WRITE: Operation = {
  kind: "commit",
  timeoutMs: CATCH_UP.measuredMs,
  write: {
    commitId: null,
    checks: [],
    mutations: [
      {
        kind: "set",
        key: encodeKey(["catch-up"]),
        value: { encoding: "bytes", data: new Uint8Array(CATCH_UP.valueBytes) },
      },
    ],
  },
};

/** Precondition: the replicas agree, and the log has space for the backlog. Its writes are in no history. */
export async function checkCatchUpRate({
  cluster,
  time,
  timeline,
  probes,
}: SimulatedWorld): Promise<readonly Violation[]> {
  const findLeader = (): Replica | undefined => cluster.replicas.find(({ status }) => status.role === "leader");
  let leader = mustExist(findLeader(), "a leader");
  // A voter gets its backlog from Raft, in one append.
  const byRegion = Map.groupBy(cluster.replicas, ({ status }) => status.region);
  const [region, behind = []] =
    [...byRegion].find(([, own]) => own.every(({ status }) => status.role === "learner")) ?? [];
  if (region === undefined) {
    return [];
  }
  const writeFor = async (durationMs: number, everyMs: number): Promise<void> => {
    for (let sinceMs = 0; sinceMs < durationMs; sinceMs += everyMs) {
      const { lastIndex, region: clientRegion } = leader.status;
      let isAnswered = false;
      leader.submit(LARGE_WRITE, { clientRegion }, () => {
        isAnswered = true;
      });
      // The rate is counted in entries of one value. Writes that wait for an election together would share one entry.
      do {
        await time.runUntil(timeline.nowMs + everyMs);
      } while (!isAnswered && leader.status.lastIndex === lastIndex);
    }
  };
  const link = { from: region, to: null, bothWays: true };
  const everyMs = (1e3 * CATCH_UP.valueBytes) / CATCH_UP.demandBytesPerSecond;
  cluster.network.change({ changes: [{ ...link, partitioned: true }] });
  // A connection can still be waiting for a retransmission from the faults of the run, for many seconds.
  cluster.network.breakConnections(link);
  await writeFor(CATCH_UP.backlogWrites * CATCH_UP.burstEveryMs, CATCH_UP.burstEveryMs);
  await writeFor(CATCH_UP.cutMs, everyMs);
  cluster.network.change({
    healAll: true,
    changes: [{ ...link, bandwidthBytesPerSecond: CATCH_UP.capacityBytesPerSecond }],
  });
  const sourcesOf = (): readonly (DatacenterId | null)[] => behind.map(({ status }) => status.shipSource);
  const healedAtMs = timeline.nowMs;
  for (let changedAtMs = healedAtMs; timeline.nowMs < changedAtMs + CATCH_UP.settledMs;) {
    const earlier = sourcesOf();
    await writeFor(everyMs, everyMs);
    // A connection between the voters that is still waiting for a retransmission can cause an election.
    leader = findLeader() ?? leader;
    const preferred = [leader, ...behind].map(({ status }) => status.datacenter);
    const isSettled = sourcesOf().every((source, i) => source === earlier[i] && preferred.some((it) => it === source));
    changedAtMs = isSettled ? changedAtMs : timeline.nowMs;
    if (changedAtMs > healedAtMs + CATCH_UP.reconnectMsMax) {
      const message = `${CATCH_UP.reconnectMsMax} ms after a partition, ${region} has not settled on the leader as its source; its learners pull from ${sourcesOf().join(", ")}`;
      return [{ judge: "catch-up-rate", message }];
    }
  }
  const before = { backlog: backlogOf(behind, leader), commitIndex: leader.status.commitIndex, atMs: timeline.nowMs };
  const compare = (): readonly Violation[] => {
    const durationMs = Math.round(timeline.nowMs - before.atMs);
    const shrunk = before.backlog - backlogOf(behind, leader);
    const carried = (CATCH_UP.capacityBytesPerSecond * durationMs) / 1e3 / CATCH_UP.valueBytes;
    const expected = Math.min(
      before.backlog - CATCH_UP.inFlightEntriesMax,
      carried - (leader.status.commitIndex - before.commitIndex),
    );
    const message = `behind a link of ${CATCH_UP.capacityBytesPerSecond} B/s, the backlog of ${region} shrank by ${shrunk} of ${before.backlog} entries in ${durationMs} ms, instead of about ${expected}`;
    return shrunk >= CATCH_UP.shareMin * expected ? [] : [{ judge: "catch-up-rate", message }];
  };
  await writeFor(CATCH_UP.measuredMs, everyMs);
  probes.hit("catch_up_rate_checked");
  // The link may have carried nearly a whole batch that has not arrived yet. One more step includes it, at the same required rate.
  if (compare().length > 0) {
    await writeFor(everyMs, everyMs);
  }
  return compare();
}

/** Of the slowest, in entries. */
function backlogOf(replicas: readonly Replica[], leader: Replica): number {
  return leader.status.commitIndex - Math.min(...replicas.map(({ status }) => caughtUpIndexOf(status)));
}

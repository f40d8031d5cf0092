// Restores a backup on some hosts while others return with their old data or with none. The restored cluster must elect a leader
// and keep its data apart, and every old host must stop serving.
import { createLogIndex, createPrng, mustExist } from "@kvorum/base";
import type { SimDatacenter } from "@kvorum/cluster/simulated";
import { restoreStores } from "@kvorum/replica";
import { votersOf } from "@kvorum/wan";
import { RESTORE } from "../limits.ts";
import type { Violation } from "../trace/violation.ts";
import type { World } from "../world/world.ts";

type Data = "restored" | "old" | "empty";

/** Precondition: every datacenter is up, and the replicas agree. */
export async function checkRestore(world: World, seed: number): Promise<readonly Violation[]> {
  const { cluster, time, timeline, probes } = world;
  const random = createPrng(seed, "restore");
  const snapshot = mustExist(cluster.datacenters[0]?.process ?? undefined, "a process").stores.state.openSnapshot();
  const rows = snapshot.rows(null, Number.POSITIVE_INFINITY);
  snapshot.close();
  const restore = { startIndex: createLogIndex(RESTORE.startIndex), atMs: Math.round(time.clock.wallNow()) };
  const voters = votersOf(cluster.topology);
  const quorum = voters.slice(0, Math.floor(voters.length / 2) + 1);
  const dataOf = ({ id }: SimDatacenter): Data =>
    quorum.includes(id)
      ? "restored"
      : mustExist((["restored", "old", "empty"] as const)[Math.floor(3 * random.float())], "data");
  const hosts = cluster.datacenters.map((node) => ({
    node,
    data: dataOf(node),
    delayMs: RESTORE.startsMs * random.float(),
  }));
  const prepared = Promise.all(
    hosts.map(async ({ node, data }) => {
      await (data === "old" ? node.kill() : node.wipe());
      if (data === "restored") {
        await node.withStores((stores) =>
          restoreStores(stores, { restore, isVoter: voters.includes(node.id), chunks: [rows] }),
        );
      }
    }),
  );
  await time.runUntil(timeline.nowMs + RESTORE.prepareMs);
  await prepared;
  for (const { node, delayMs } of hosts) {
    timeline.scheduleIn(delayMs, () => void node.start());
  }
  const findProblem = (): string | undefined => {
    const statuses = hosts.map(({ node, data }) => ({ data, id: node.id, status: node.status }));
    const isRestored = ({ status }: (typeof statuses)[number]): boolean =>
      (status?.appliedIndex ?? 0) >= restore.startIndex;
    const regions = new Set(statuses.flatMap(({ status }) => (status?.diverged === null ? [status.region] : [])));
    // An empty host may have joined the old history first, or wait for a majority of regions to tell it what it has promised.
    const isRight = (it: (typeof statuses)[number]): boolean =>
      isRestored(it)
        ? it.data !== "old" && it.status?.diverged === null
        : it.status?.diverged != null ||
          (it.status?.lastIndex === 0 && 2 * (regions.size - 1) <= cluster.topology.regions.length);
    const wrong = statuses.find((it) => !isRight(it));
    const hasLeader = statuses.some((it) => isRestored(it) && it.status?.role === "leader");
    return wrong
      ? `${wrong.id}, started with ${wrong.data} data, neither follows the restore nor has stopped`
      : hasLeader
        ? undefined
        : "no leader";
  };
  await time.runUntil(timeline.nowMs + RESTORE.startsMs);
  await time.runUntil(timeline.nowMs + RESTORE.settleMs, () => findProblem() === undefined);
  probes.hit("restore_checked");
  const problem = findProblem();
  return problem === undefined ? [] : [{ judge: "one-history", message: `after a restore: ${problem}` }];
}

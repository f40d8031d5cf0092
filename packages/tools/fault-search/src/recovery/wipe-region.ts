// A region loses all its disks, and its hosts return empty: before or after a failover, and often before their link is up, while a new
// client there writes. That is beyond the guarantees. The weaker promise must hold: data that some disk still has is never discarded or
// hidden without an operator's command.
import { drawOne } from "@kvorum/cluster";
import type { SimDatacenter } from "@kvorum/sim-cluster";
import { RECOVERY } from "../limits.ts";
import { type RecoveryRun, ViolationError } from "./recovery-run.ts";
import { hasReceived, holds, WriteLoad } from "./write-load.ts";

/** Precondition: there are two regions, and the voters are those of one. */
export async function wipeRegion(run: RecoveryRun): Promise<void> {
  const { cluster, random } = run;
  const isPrimary = run.chance(RECOVERY.primaryShare);
  const { region } = drawOne(random, isPrimary ? run.voters : run.learners);
  const wiped = run.nodes.filter((node) => node.region === region);
  const survivors = run.nodes.filter((node) => node.region !== region);
  const mayBootstrap = run.chance(RECOVERY.bootstrapShare);
  const failover = isPrimary ? drawOne(random, ["first", "last"] as const) : "none";
  const target = drawOne(random, survivors).region;
  // A claim need not ask every region, but it asks its own.
  const surviving = run.load.acknowledged.filter((write) =>
    survivors.some((node) => node.region === target && hasReceived(node, write)),
  );
  run.updateSettings({ mayBootstrap });
  await Promise.all(wiped.map((node) => node.wipe()));
  if (failover === "first") {
    await run.forceFailover(target);
  }
  if (run.chance(RECOVERY.lateLinkShare)) {
    cluster.network.change({ changes: [{ from: region, to: null, bothWays: true, partitioned: true }] });
  }
  await run.start(wiped);
  const newcomer = new WriteLoad(cluster, "newcomer", [{ region, datacenters: wiped.map(({ id }) => id) }]);
  await run.sleep(RECOVERY.linkDownMsMax * random.float());
  const hasBootstrapped = wiped.some(({ status }) => (status?.history?.id ?? run.history) !== run.history);
  if (hasBootstrapped && !mayBootstrap) {
    throw new ViolationError("one-history", `${region} created a cluster although its settings forbid that`);
  }
  cluster.network.change({ healAll: true });
  await run.until(`${region} has stopped or joined`, () =>
    wiped.every((node) => isStopped(node) || node.status?.history?.id === run.history),
  );
  await newcomer.stop();
  const stopped = wiped.filter(isStopped);
  if (hasBootstrapped) {
    run.probe(stopped.length > 0 ? "provisional_stopped" : "provisional_abandoned");
  }
  await checkNewWritesKept(run, stopped, newcomer);
  if (failover === "last") {
    await run.forceFailover(target);
  }
  await Promise.all(stopped.map((node) => node.wipe()));
  await run.start(stopped);
  await run.checkWritesKept(surviving);
}

/** Also after a power failure, and without contact to the existing cluster. */
async function checkNewWritesKept(
  run: RecoveryRun,
  stopped: readonly SimDatacenter[],
  newcomer: WriteLoad,
): Promise<void> {
  const { network } = run.cluster;
  network.change({ changes: stopped.map(({ id }) => ({ from: id, to: null, bothWays: true, partitioned: true })) });
  await Promise.all(stopped.map((node) => node.kill()));
  await run.start(stopped);
  await run.until("the restarted nodes of the new cluster have stopped again", () => stopped.every(isStopped));
  network.change({ healAll: true });
  const lost = newcomer.acknowledged.find((write) => !run.nodes.some((node) => holds(node, write)));
  if (lost !== undefined) {
    throw new ViolationError("data-kept", `${lost.key} was acknowledged in the rebuilt region, and no node has it`);
  }
}

function isStopped({ status }: SimDatacenter): boolean {
  return status?.diverged?.index === 0;
}

// Powers a region off permanently, once the cluster is healthy. If it had voters, the operator forces a failover to `to`.
// `whileMoving`: during a planned failover, when both regions vote. `survivor` returns alone, the fault's duration after a leader exists.
import { z } from "zod";
import { areAllUp, isConfigurationCommitted, isHealthy } from "../cluster-health.ts";
import { defineFault } from "../fault-kind.ts";
import {
  findAnyLeader,
  forceFailover,
  isAnyForcing,
  isEpochAgreed,
  pollUntil,
  recordPrimaryLoss,
  setPower,
  voterRegions,
} from "../outage.ts";
import { datacenter, region } from "../targets.ts";

const kind = z.literal("lose-region");

export const loseRegion = defineFault({
  action: z.strictObject({ kind, region, to: region, whileMoving: z.boolean(), survivor: datacenter.nullable() }),
  needs: ["simulator", "virtual"],
  describe: ({ region }) => `${region} is lost permanently`,
  inject: async ({ region: from, to, whileMoving, survivor }, controls, { forMs = 0 }) => {
    const { virtual, simulator } = controls;
    const mayForce = (): boolean =>
      !isAnyForcing(controls) || !voterRegions(virtual, findAnyLeader(virtual)).includes(from);
    await pollUntil(controls, () => isHealthy(virtual) && mayForce());
    if (whileMoving) {
      const cancel = simulator.startFailover(to);
      await pollUntil(controls, () => {
        const status = findAnyLeader(virtual);
        const isSettled = status !== undefined && isConfigurationCommitted(status) && areAllUp(virtual);
        return isSettled && mayForce() && voterRegions(virtual, status).includes(to);
      });
      cancel();
    }
    const leader = findAnyLeader(virtual);
    const regions = voterRegions(virtual, leader);
    const hasVoters = regions.includes(from);
    if (leader === undefined || from === to || (hasVoters && regions.some((other) => other !== from && other !== to))) {
      return;
    }
    simulator.probe("lost_for_good", from);
    const lost = virtual.datacenters.filter((node) => node.region === from).map(({ id }) => id);
    const lastIndex = Math.max(...virtual.replicas.map(({ status }) => status.lastIndex));
    const promised = survivor && virtual.datacenter(survivor).process?.stores.log.lineage.promised;
    setPower(virtual, lost, false);
    if (regions.length > 1) {
      simulator.probe("lost_while_moving");
    }
    if (hasVoters) {
      // The remaining voters may be a quorum. The survivor must not return earlier: the operator asserts that its region is down.
      const hasRecovered = (): boolean => virtual.replicas.some(({ status }) => status.commitIndex > lastIndex);
      await forceFailover(controls, recordPrimaryLoss(controls, leader), {
        from,
        to,
        isPrimaryDown: true,
        hasRecovered,
      });
    }
    await pollUntil(controls, () => findAnyLeader(virtual) !== undefined);
    await simulator.sleep(forMs);
    // A sole voter without a region lease would serve again until it learns of the new epoch.
    if (survivor !== null && (leader.lease !== null || leader.configuration.voters.some((id) => id !== survivor))) {
      await pollUntil(controls, () => isEpochAgreed(virtual) && !isAnyForcing(controls));
      // With the promise of an epoch that never began, it would stay frozen until another forced failover.
      if (virtual.replicas.some(({ status }) => status.epoch >= (promised?.epoch ?? 0))) {
        simulator.probe("lone_survivor", survivor);
        setPower(virtual, [survivor], true);
      }
    }
  },
});

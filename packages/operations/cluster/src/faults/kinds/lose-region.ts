// Powers a region off permanently, once the cluster is healthy. If it had voters, the operator forces a failover to `to`.
// `whileMoving`: during a planned failover, when both regions vote. `survivor` returns alone, after the fault's duration.
import { z } from "zod";
import { areAllUp, isConfigurationCommitted, isHealthy } from "../cluster-health.ts";
import { defineFault } from "../fault-kind.ts";
import { findAnyLeader, pollUntil, recordPrimaryLoss, recoverByForce, setPower, voterRegions } from "../outage.ts";
import { datacenter, region } from "../targets.ts";

const kind = z.literal("lose-region");

export const loseRegion = defineFault({
  action: z.strictObject({ kind, region, to: region, whileMoving: z.boolean(), survivor: datacenter.nullable() }),
  needs: ["simulator", "virtual"],
  describe: ({ region }) => `${region} is lost permanently`,
  inject: async ({ region: from, to, whileMoving, survivor }, controls, { forMs = 0 }) => {
    const { virtual, simulator } = controls;
    await pollUntil(controls, () => isHealthy(virtual));
    if (whileMoving) {
      const cancel = simulator.startFailover(to);
      await pollUntil(controls, () => {
        const status = findAnyLeader(virtual);
        const isSettled = status !== undefined && isConfigurationCommitted(status) && areAllUp(virtual);
        return isSettled && voterRegions(virtual, status).includes(to);
      });
      cancel();
    }
    const leader = findAnyLeader(virtual);
    const regions = voterRegions(virtual, leader);
    const hasVoters = regions.includes(from);
    if (leader === undefined || from === to || (hasVoters && regions.some((other) => other !== from && other !== to))) {
      simulator.probe("cancelled_lose_region");
      return;
    }
    simulator.probe("lost_for_good", from);
    const lost = virtual.datacenters.filter((node) => node.region === from).map(({ id }) => id);
    const lastIndex = Math.max(...virtual.replicas.map(({ status }) => status.lastIndex));
    setPower(virtual, lost, false);
    if (regions.length > 1) {
      simulator.probe("lost_while_moving");
    }
    let hasReturned = survivor === null;
    void simulator.sleep(forMs).then(() => {
      hasReturned = true;
      if (survivor !== null) {
        simulator.probe("lone_survivor", survivor);
        setPower(virtual, [survivor], true);
      }
    });
    const loss = Object.assign(recordPrimaryLoss(controls, leader), { isActive: hasVoters });
    // The remaining voters may be a quorum.
    const hasRecovered = (): boolean => virtual.replicas.some(({ status }) => status.commitIndex > lastIndex);
    await recoverByForce(controls, loss, { from, to, isPrimaryDown: true, hasRecovered }, () => hasReturned);
  },
});

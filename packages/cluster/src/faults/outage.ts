// Shared by the simulator's outages of datacenters and regions: powering nodes off, and the operator who forces a failover.
import type { DatacenterId, Region } from "@kvorum/base";
import type { ReplicaStatus } from "@kvorum/replica";
import { OUTAGE_POLL_MS, OUTAGE_RETRY_MS } from "../limits.ts";
import { claimCandidates } from "./claim-candidates.ts";
import type { PrimaryLoss, SimulatorControls, VirtualControls } from "./fault-controls.ts";

export interface Simulation {
  readonly virtual: VirtualControls;
  readonly simulator: SimulatorControls;
}

export async function pollUntil({ simulator }: Simulation, condition: () => boolean): Promise<void> {
  do {
    await simulator.sleep(OUTAGE_POLL_MS);
  } while (!condition());
}

export function findAnyLeader({ replicas }: VirtualControls): ReplicaStatus | undefined {
  return replicas.map(({ status }) => status).find(({ role }) => role === "leader");
}

export function voterRegions(virtual: VirtualControls, leader: ReplicaStatus | undefined): readonly Region[] {
  return [...new Set(leader?.configuration.voters.map((id) => virtual.datacenter(id).region))];
}

/** Without power a node stays down, even when another fault is healed. */
export function setPower(virtual: VirtualControls, ids: readonly DatacenterId[], isOn: boolean): void {
  for (const node of ids.map((id) => virtual.datacenter(id))) {
    node.setLost(!isOn);
    void (isOn ? node.start() : node.kill()); // Neither rejects.
  }
}

/** Nodes that the operator declared down must stay down until all others have left their epoch: those would renew their lease. */
export function isEpochAgreed(virtual: VirtualControls): boolean {
  return areRemainingUp(virtual) && new Set(virtual.replicas.map(({ status }) => status.epoch)).size === 1;
}

function areRemainingUp({ replicas, datacenters }: VirtualControls): boolean {
  return replicas.length === datacenters.filter(({ isLost }) => !isLost).length;
}

export function recordPrimaryLoss({ simulator }: Simulation, { configuration }: ReplicaStatus): PrimaryLoss {
  const loss = { oldVoters: configuration.voters, isActive: true, isClaimed: false, isForcing: true };
  simulator.primaryLosses.push(loss);
  return loss;
}

interface ForcedFailover {
  readonly from: Region;
  readonly to: Region;
  readonly isPrimaryDown: boolean;
  /** Whether the cluster commits again without it. */
  readonly hasRecovered?: () => boolean;
}

/**
 * Retries until the loss ends or the cluster recovers, and afterwards while a failed claim leaves a node frozen by its promise.
 * Never rejects.
 */
export async function forceFailover(
  simulation: Simulation,
  loss: PrimaryLoss,
  { from, to, isPrimaryDown, hasRecovered = () => false }: ForcedFailover,
): Promise<void> {
  const { virtual, simulator } = simulation;
  for (;;) {
    await simulator.sleep(OUTAGE_RETRY_MS);
    if ((!loss.isActive || hasRecovered()) && !isAnyFrozen(virtual)) {
      // A node that is down may return frozen.
      if (areRemainingUp(virtual)) {
        break;
      }
      continue;
    }
    // If several regions had voters, the remaining ones may be a quorum.
    const hasLeader = virtual.replicas.some(({ status }) => status.role === "leader" && status.region !== from);
    // Even then an interrupted claim must be finished: frozen nodes grant that leader no lease.
    const isNeeded = !(loss.isActive && hasLeader) || isAnyFrozen(virtual);
    const region = findNewPrimary(virtual, to);
    const voters = virtual.datacenters.filter((node) => node.region === region).map(({ id }) => id);
    const responsive = virtual.replicas
      .map(({ status }) => status)
      .filter(({ datacenter }) => !virtual.datacenter(datacenter).process?.isPaused);
    const [claimant] = claimCandidates(responsive, region);
    if (claimant !== undefined && isNeeded) {
      loss.isClaimed = true;
      const [claim] = await Promise.allSettled([
        simulator.ask(claimant.datacenter, { kind: "begin_epoch", voters, isPrimaryDown }),
      ]);
      if (claim.status === "fulfilled") {
        simulator.probe("forced_failover");
        break;
      }
    }
  }
  loss.isForcing = false;
}

/** Whether a forced failover is in progress. Faults that would break its preconditions wait, or are skipped. */
export function isAnyForcing({ simulator }: Simulation): boolean {
  return simulator.primaryLosses.some(({ isForcing }) => isForcing);
}

/** The intended region may itself be lost by now. */
function findNewPrimary({ datacenters }: VirtualControls, to: Region): Region {
  const remaining = datacenters.filter(({ isLost }) => !isLost).map(({ region }) => region);
  return remaining.includes(to) ? to : (remaining[0] ?? to);
}

/** Whether a node has promised an epoch that has not begun. */
export function isAnyFrozen({ datacenters }: VirtualControls): boolean {
  return datacenters.some(({ process }) => {
    const lineage = process?.replica == null ? undefined : process.stores.log.lineage;
    return lineage?.promised != null && lineage.promised.epoch > lineage.epoch;
  });
}

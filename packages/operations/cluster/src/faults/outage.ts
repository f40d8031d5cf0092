// Shared by the simulator's outages of datacenters and regions: powering nodes off, and the operator who forces a failover.
import type { DatacenterId, Region } from "@kvorum/base";
import type { ReplicaStatus } from "@kvorum/replica";

/** How often a simulated outage checks its precondition: often enough to catch a planned failover halfway. */
const OUTAGE_POLL_MS = 100;
/** The simulated operator's reaction time before each attempt at a forced failover. */
const OUTAGE_RETRY_MS = 1_000;

import type { PrimaryLoss, SimControls, SimulatorControls } from "./fault-controls.ts";

export interface Simulation {
  readonly virtual: SimControls;
  readonly simulator: SimulatorControls;
}

export async function pollUntil({ simulator }: Simulation, condition: () => boolean): Promise<void> {
  do {
    await simulator.sleep(OUTAGE_POLL_MS);
  } while (!condition());
}

export function findAnyLeader({ replicas }: SimControls): ReplicaStatus | undefined {
  return replicas.map(({ status }) => status).find(({ role }) => role === "leader");
}

export function voterRegions(virtual: SimControls, leader: ReplicaStatus | undefined): readonly Region[] {
  return [...new Set(leader?.configuration.voters.map((id) => virtual.datacenter(id).region))];
}

/** Without power a node stays down, even when another fault is healed. */
export function setPower(virtual: SimControls, ids: readonly DatacenterId[], isOn: boolean): void {
  for (const node of ids.map((id) => virtual.datacenter(id))) {
    node.setLost(!isOn);
    void (isOn ? node.start() : node.kill()); // Neither rejects.
  }
}

/** @returns replaces the disk if it is still corrupt. A forced failover since this call may have made the quorum depend on it. */
export function replaceIfRotten({ virtual, simulator }: Simulation, id: DatacenterId): () => Promise<void> {
  const node = virtual.datacenter(id);
  const latestEpoch = (): number => Math.max(0, ...virtual.replicas.map(({ status }) => status.epoch));
  const epoch = latestEpoch();
  const losses = simulator.primaryLosses.length;
  return async () => {
    if (node.isRotten) {
      if (latestEpoch() !== epoch || simulator.primaryLosses.length > losses) {
        simulator.excuseDiskLoss(id);
      }
      await node.wipe();
      await node.start();
    }
  };
}

export function recordPrimaryLoss({ simulator }: Simulation, { configuration }: ReplicaStatus): PrimaryLoss {
  const loss = { oldVoters: configuration.voters, isActive: true, isClaimed: false };
  simulator.primaryLosses.push(loss);
  return loss;
}

interface Recovery {
  readonly from: Region;
  readonly to: Region;
  readonly isPrimaryDown: boolean;
  /** `unreachable`: the lost region is also cut off from the operator. `interrupted`: it resumes only after the loss has ended. */
  readonly mishap?: "unreachable" | "interrupted" | undefined;
  /** Whether the cluster commits again without a failover. */
  readonly hasRecovered?: () => boolean;
}

/** Failed attempts after which the operator passes --primary-down: a datacenter that must promise may be gone for good. */
const ATTEMPTS_WITH_ALL_PROMISES = 2;
/** Failed attempts after which each operator waits a different time: claims that are retried in step refuse each other, as in Paxos. */
const ATTEMPTS_WITHOUT_BACKOFF = 8;

/**
 * The operator forces a failover until one succeeds or the loss ends, and again whenever the cluster cannot recover by itself.
 * Returns when `isOver`, and the remaining nodes are up and in one epoch. Never rejects.
 */
export async function recoverByForce(
  simulation: Simulation,
  loss: PrimaryLoss,
  { from, to, isPrimaryDown, mishap, hasRecovered = () => false }: Recovery,
  isOver: () => boolean,
): Promise<void> {
  const { virtual, simulator } = simulation;
  let hasBegun = false;
  let lateAttempts = 0;
  for (;;) {
    await simulator.sleep(OUTAGE_RETRY_MS);
    // If several regions had voters, the remaining ones may be a quorum.
    const hasLeader = virtual.replicas.some(({ status }) => status.role === "leader" && status.region !== from);
    const isOwed = loss.isActive && !hasBegun && !hasLeader && !hasRecovered();
    const isInterrupted = mishap === "interrupted" && loss.isActive;
    if (!isOwed && !needsOperator(virtual)) {
      if (isOver() && isSettled(virtual)) {
        // A claim continues after its command has failed, and may still freeze nodes.
        if (!virtual.replicas.some(({ hasOperatorRequests }) => hasOperatorRequests)) {
          return;
        }
        simulator.probe("request_outlived_outage");
      }
    } else if (!(isInterrupted && loss.isClaimed)) {
      lateAttempts += isOwed ? 0 : 1;
      loss.isClaimed = true;
      const hasSucceeded = await simulator.forceFailover({
        toRegion: findNewPrimary(virtual, to),
        isPrimaryDown: isPrimaryDown || lateAttempts > ATTEMPTS_WITH_ALL_PROMISES,
        mayBeServing: !isOwed,
        hidden: mishap === "unreachable" && loss.isActive ? from : null,
        isInterrupted,
      });
      hasBegun ||= hasSucceeded;
      if (!hasSucceeded && lateAttempts > ATTEMPTS_WITHOUT_BACKOFF) {
        await simulator.sleep(OUTAGE_RETRY_MS * (simulator.primaryLosses.indexOf(loss) + 1));
      }
    }
  }
}

/** A node that is down may return with a promise or a later epoch, and a corrupt disk will be replaced. */
function isSettled({ replicas, datacenters }: SimControls): boolean {
  return (
    replicas.length === datacenters.filter(({ isLost }) => !isLost).length &&
    datacenters.every(({ isLost, isRotten }) => isLost || !isRotten) &&
    new Set(replicas.map(({ status }) => status.epoch)).size === 1 &&
    replicas.some(({ status }) => status.role === "leader")
  );
}

/** A node has promised an epoch that has not begun, or the latest epoch has lost half of its voters or their disks. */
function needsOperator(virtual: SimControls): boolean {
  const statuses = virtual.replicas.map(({ status }) => status);
  const epoch = Math.max(...statuses.map((status) => status.epoch));
  const isUnfinished = virtual.datacenters.some(({ process }) => {
    return process?.replica != null && (process.stores.log.lineage.promised?.epoch ?? 0) > epoch;
  });
  const ofEpoch = statuses.filter((status) => status.epoch === epoch);
  const [newest] = ofEpoch
    .filter(({ lineage }) => lineage.at(-1)?.epoch === epoch)
    .sort((a, b) => b.lastIndex - a.lastIndex);
  if (isUnfinished || newest === undefined) {
    return statuses.length > 0;
  }
  const hasLeader = ofEpoch.some(({ role }) => role === "leader");
  const isGone = (id: DatacenterId): boolean =>
    virtual.datacenter(id).isLost || (!hasLeader && statuses.some((it) => it.datacenter === id && it.isRecovering));
  const { voters, outgoing } = newest.configuration;
  // The voter that began the epoch is back in an earlier one only if its disk was replaced.
  const haveAllLeft =
    !hasLeader && voters.every((id) => statuses.some((it) => it.datacenter === id && it.epoch < epoch));
  return haveAllLeft || [voters, outgoing].some((set) => set.length > 0 && 2 * set.filter(isGone).length >= set.length);
}

/** The intended region, unless half of it is gone by now. */
function findNewPrimary({ datacenters }: SimControls, to: Region): Region {
  const usable = [...Map.groupBy(datacenters, ({ region }) => region)]
    .filter(([, own]) => 2 * own.filter(({ isLost }) => isLost).length < own.length)
    .map(([region]) => region);
  return usable.includes(to) ? to : (usable[0] ?? to);
}

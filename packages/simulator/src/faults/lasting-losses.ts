// What a world loses for good: a region, or a datacenter with its disk. The rest must go on without it, so it happens only when the rest
// can: as soon as everybody is well, at the latest once everything else is healed.
import type { DatacenterId, Region } from "@kvorum/base";
import type { ReplicaStatus } from "@kvorum/replica";
import { regionOf } from "@kvorum/wan";
import type { LastingLoss } from "../world/fault.ts";
import type { World } from "../world/world.ts";
import type { Operator } from "./operator.ts";
import type { PrimaryLosses } from "./primary-losses.ts";
import { isClusterWell, isConfigurationSettled, isEverybodyUp } from "./quorum-guard.ts";

type RegionLoss = Extract<LastingLoss, { readonly kind: "lose_region" }>;

export interface LastingLossesOptions {
  readonly world: World;
  readonly primaryLosses: PrimaryLosses;
  readonly operator: Operator;
  /** Whether the cluster can bear it that this datacenter loses its disk now. */
  readonly mayLoseDisk: (datacenter: DatacenterId) => boolean;
}

/** How often it looks whether its time has come, ms. */
const LOOK_INTERVAL_MS = 100;
/** Voters of which one can be missing for ever. */
const VOTERS_MIN = 3;

export class LastingLosses {
  readonly #options: LastingLossesOptions;
  #pending = 0;

  constructor(options: LastingLossesOptions) {
    this.#options = options;
  }

  /** Whether some are still to come, or a survivor of one is. */
  get isPending(): boolean {
    return this.#pending > 0;
  }

  begin(fault: LastingLoss): void {
    this.#pending += 1;
    const { world, operator } = this.#options;
    const isWell = (): boolean => isClusterWell(world);
    if (fault.kind === "lose_datacenter") {
      this.#when(isWell, () => this.#loseDatacenter(fault.datacenter));
    } else if (fault.whileMoving) {
      this.#when(isWell, () => {
        const move = { ...fault, kind: "move_primary", region: fault.heir } as const;
        operator.begin(move);
        this.#when(
          () => this.#isHalfMoved(fault),
          () => {
            operator.end(move);
            this.#loseRegion(fault);
          },
        );
      });
    } else {
      this.#when(isWell, () => this.#loseRegion(fault));
    }
  }

  /** Both regions vote, or it is too late for that. */
  #isHalfMoved({ region, heir }: RegionLoss): boolean {
    const { world } = this.#options;
    const leader = findLeader(world);
    const voters = leader?.configuration.voters ?? [];
    const isHeirVoting = voters.some((voter) => regionOf(world.cluster.topology, voter) === heir);
    const isSettled = leader !== undefined && isConfigurationSettled(leader) && isEverybodyUp(world);
    return isSettled && (isHeirVoting || region === heir);
  }

  #loseDatacenter(id: DatacenterId): void {
    this.#pending -= 1;
    const { world, mayLoseDisk } = this.#options;
    const leader = findLeader(world);
    const voters = leader?.configuration.voters ?? [];
    const isAlone = world.cluster.datacenters.length < 2 || (voters.includes(id) && voters.length < VOTERS_MIN);
    if (leader === undefined || isAlone || !mayLoseDisk(id)) {
      return;
    }
    this.#lose([id]);
    void world.cluster.datacenter(id).wipe();
  }

  #loseRegion(fault: RegionLoss): void {
    const { world, primaryLosses } = this.#options;
    const { region, heir, survivor } = fault;
    const leader = findLeader(world);
    const voters = leader?.configuration.voters ?? [];
    const regionOfVoters = new Set(voters.map((voter) => regionOf(world.cluster.topology, voter)));
    const isReplaced = regionOfVoters.has(region);
    const isPossible =
      region !== heir && [...regionOfVoters].every((other) => !isReplaced || [region, heir].includes(other));
    if (leader === undefined || !isPossible) {
      this.#pending -= 1;
      return;
    }
    this.#lose(datacentersIn(world, region));
    if (regionOfVoters.size > 1) {
      world.probes.hit("lost_while_moving");
    }
    if (isReplaced) {
      primaryLosses.replace(leader, { lost: region, heir });
    }
    this.#when(
      () => findLeader(world) !== undefined,
      () =>
        void world.timeline.scheduleIn(fault.durationMs, () => {
          this.#pending -= 1;
          if (survivor !== null && this.#mayReturn(leader, survivor)) {
            world.probes.hit("lone_survivor");
            world.cluster.datacenter(survivor).setLost(false);
            void world.cluster.datacenter(survivor).start();
          }
        }),
    );
  }

  /** One that was the whole quorum, and needs no region lease, would serve again until it hears that its time is over. */
  #mayReturn({ lease, configuration }: ReplicaStatus, survivor: DatacenterId): boolean {
    return lease !== null || configuration.voters.length > 1 || !configuration.voters.includes(survivor);
  }

  #lose(ids: readonly DatacenterId[]): void {
    const { world } = this.#options;
    world.probes.hit("lost_for_good");
    for (const id of ids) {
      world.record(id, "lost_for_good");
      world.cluster.datacenter(id).setLost(true);
      void world.cluster.datacenter(id).kill();
    }
  }

  #when(holds: () => boolean, act: () => void): void {
    const { timeline } = this.#options.world;
    timeline.scheduleIn(LOOK_INTERVAL_MS, () => (holds() ? act() : this.#when(holds, act)));
  }
}

function findLeader(world: World): ReplicaStatus | undefined {
  return world.cluster.replicas.map(({ status }) => status).find(({ role }) => role === "leader");
}

function datacentersIn(world: World, region: Region): readonly DatacenterId[] {
  return world.cluster.datacenters.filter((datacenter) => datacenter.region === region).map(({ id }) => id);
}

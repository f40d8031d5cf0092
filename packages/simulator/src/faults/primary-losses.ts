// The loss of a whole primary region, for a while or for good, and the operator who fails over by force while it is away.
import {
  assert,
  createLogIndex,
  type DatacenterId,
  type Epoch,
  KvorumError,
  type LogIndex,
  type Region,
} from "@kvorum/base";
import { decodeConfiguration, type Entry } from "@kvorum/raft";
import type { ControlResult, Lineage, ReplicaStatus } from "@kvorum/replica";
import { regionOf, relayOrder } from "@kvorum/wan";
import type { PrimaryLoss } from "../world/fault.ts";
import type { World } from "../world/world.ts";
import { isClusterWell } from "./quorum-guard.ts";

/** A forced failover that began an epoch. */
export interface ForcedFailover {
  readonly epoch: Epoch;
  /** The last index that the new epoch has in common with the old one. */
  readonly forkIndex: LogIndex;
  /** Of the epoch that ended. */
  readonly oldEpoch: Epoch;
  readonly oldVoters: readonly DatacenterId[];
}

interface Loss {
  readonly oldVoters: readonly DatacenterId[];
  readonly oldEpoch: Epoch;
  /** Where the voters were that are away. */
  readonly lost: Region;
  /** The region that is to take over. */
  readonly heir: Region;
  readonly how: PrimaryLoss["how"];
}

/** An operator looks at what has happened for this long before the failover, and again after a refusal, ms. */
const OPERATOR_PAUSE_MS = 1000;

export class PrimaryLosses {
  readonly #world: World;
  readonly #active = new Set<Loss>();
  readonly #undo = new Map<PrimaryLoss, () => void>();
  /** Every loss that an operator answered by force, whether the answer to that came or not. */
  readonly #answered: Loss[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * The forced failovers that a lineage has been through. The lineage says it, and not what the operator was told: a claimant
   * that dies right after it began an epoch answers nobody, and one that was asked to end an epoch may end the next.
   * @param entries the lineage's, from index 1 on
   */
  failoversOf(lineage: Lineage, entries: readonly Entry[]): readonly ForcedFailover[] {
    return lineage.slice(1).flatMap(({ epoch, startIndex }, i) => {
      const oldEpoch = lineage[i]?.epoch;
      const forkIndex = createLogIndex(startIndex - 1);
      if (oldEpoch === undefined || this.#answered.length === 0) {
        return [];
      }
      const loss = this.#answered.find((answered) => answered.oldEpoch === oldEpoch);
      return [{ oldEpoch, oldVoters: loss?.oldVoters ?? votersAt(entries, forkIndex), epoch, forkIndex }];
    });
  }

  /** Whether a primary region has been lost: from then on disks hold what no other disk has. */
  get hasHappened(): boolean {
    return this.#active.size > 0 || this.#answered.length > 0;
  }

  /**
   * Without a region lease an old primary that comes back serves until it hears of the new epoch: nobody promises otherwise,
   * so only clusters with one lose their primary.
   * @returns false if it is left out
   */
  begin(fault: PrimaryLoss): boolean {
    const leader = this.#world.cluster.replicas.map(({ status }) => status).find(({ role }) => role === "leader");
    if (leader?.lease == null || !isClusterWell(this.#world) || this.#active.size > 0) {
      return false;
    }
    const { voters } = leader.configuration;
    const regions = new Set(voters.map((voter) => regionOf(this.#world.cluster.topology, voter)));
    if (regions.size !== 1 || regions.has(fault.region)) {
      return false;
    }
    const undo = fault.how === "down" ? this.#powerOff(voters) : this.#cutOff(leader);
    const loss = this.#answer(leader, { lost: leader.primaryRegion, heir: fault.region, how: fault.how });
    this.#undo.set(fault, () => {
      this.#active.delete(loss);
      undo();
    });
    return true;
  }

  end(fault: PrimaryLoss): void {
    this.#undo.get(fault)?.();
    this.#undo.delete(fault);
  }

  /** The region of some or all voters is gone for good, and another has to do. */
  replace(leader: ReplicaStatus, { lost, heir }: { readonly lost: Region; readonly heir: Region }): void {
    this.#answer(leader, { lost, heir, how: "down" });
  }

  #answer(leader: ReplicaStatus, region: Pick<Loss, "lost" | "heir" | "how">): Loss {
    const loss = { oldVoters: leader.configuration.voters, oldEpoch: leader.epoch, ...region };
    this.#active.add(loss);
    this.#later(loss);
    return loss;
  }

  #powerOff(voters: readonly DatacenterId[]): () => void {
    for (const voter of voters) {
      void this.#world.cluster.datacenter(voter).kill();
    }
    return () => {
      for (const voter of voters) {
        void this.#world.cluster.datacenter(voter).start();
      }
    };
  }

  #cutOff({ primaryRegion }: ReplicaStatus): () => void {
    return this.#world.cluster.network.overlay([{ from: primaryRegion, to: null, bothWays: true, partitioned: true }]);
  }

  /** The operator goes on while the region is away, and afterwards until nobody is bound by a promise to a claim that failed. */
  #later(loss: Loss): void {
    this.#world.timeline.scheduleIn(OPERATOR_PAUSE_MS, () => {
      const isActive = this.#active.has(loss);
      if (isActive && this.#isServed(loss)) {
        this.#later(loss);
      } else if (isActive || this.#isAnybodyBound()) {
        this.#failOver(loss);
      }
    });
  }

  /** Where voters of several regions were, those who are left may still be enough. */
  #isServed({ lost }: Loss): boolean {
    return this.#world.cluster.replicas.some(({ status }) => status.role === "leader" && status.region !== lost);
  }

  #isAnybodyBound(): boolean {
    return this.#world.cluster.datacenters.some(({ process }) => {
      const lineage = process?.replica == null ? undefined : process.stores.log.lineage;
      return lineage?.promised != null && lineage.promised.epoch > lineage.epoch;
    });
  }

  /** At the datacenter of the region that has most; when that one dies on the way, anew. */
  #failOver(loss: Loss): void {
    const voters = relayOrder(this.#world.cluster.topology, this.#heirOf(loss));
    const candidates = voters.flatMap((id) => {
      const process = this.#world.cluster.datacenter(id).process;
      return process?.replica == null || process.isPaused ? [] : [process.replica];
    });
    const [claimant] = candidates.toSorted(
      (a, b) => b.status.epoch - a.status.epoch || b.status.lastIndex - a.status.lastIndex,
    );
    if (claimant === undefined) {
      this.#later(loss);
      return;
    }
    const { datacenter } = claimant.status;
    const isPrimaryDown = loss.how === "down" && this.#active.has(loss);
    let isAnswered = false;
    const watch = (): void =>
      void this.#world.timeline.scheduleIn(OPERATOR_PAUSE_MS, () => {
        if (!isAnswered && this.#world.cluster.datacenter(datacenter).process?.replica !== claimant) {
          this.#later(loss);
        } else if (!isAnswered) {
          watch();
        }
      });
    this.#world.record("operator", "begin_epoch", datacenter);
    this.#answered.push(loss);
    watch();
    claimant.control({ kind: "begin_epoch", voters, isPrimaryDown }).then(
      (result) => {
        isAnswered = true;
        this.#begun(result);
      },
      (error) => {
        isAnswered = true;
        this.#refused(error);
        this.#later(loss);
      },
    );
  }

  /** The region that was to take over may be gone itself by now. */
  #heirOf({ heir }: Loss): Region {
    const living = this.#world.cluster.datacenters.filter(({ isLost }) => !isLost).map(({ region }) => region);
    return living.includes(heir) ? heir : (living[0] ?? heir);
  }

  #begun({ epoch, index }: ControlResult): void {
    this.#world.probes.hit("forced_failover");
    this.#world.record("operator", "begin_epoch_done", `epoch ${epoch} after ${index}`);
  }

  #refused(error: unknown): void {
    const { code } = KvorumError.from(error);
    this.#world.probes.hit(`begin_epoch_${code}`);
    this.#world.record("operator", "begin_epoch_refused", code);
  }
}

/** By the last configuration of the epoch that ends there: one that a failover began has its first entry for it. */
function votersAt(entries: readonly Entry[], index: LogIndex): readonly DatacenterId[] {
  const last = entries.slice(0, index).findLast(({ kind }) => kind === "configuration");
  assert(last !== undefined, `an epoch that ends at ${index} began with a configuration`);
  return decodeConfiguration(last.payload).voters;
}

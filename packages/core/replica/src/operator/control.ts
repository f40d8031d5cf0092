// Operator requests to one replica: the building blocks of membership changes and failovers.
import type { DatacenterId, Epoch, LogIndex, Region } from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";
import type { EndedEpoch } from "../failover/epoch-coordinator.ts";

export type ControlRequest =
  /** At the leader: uses joint consensus. Done when the new configuration is committed. */
  | {
      readonly kind: "change_configuration";
      readonly voters: readonly DatacenterId[];
      readonly learners: readonly DatacenterId[];
      /** The configuration that the change starts from. The leader refuses any other, so that the change cannot undo a concurrent one. */
      readonly from?: Configuration | null;
      /**
       * The new duration of the region lease; 0: off. A member that has not applied it counts on the old one in a forced failover, so
       * the caller must wait until all members have.
       */
      readonly regionLeaseMs?: number | null | undefined;
    }
  /** At the leader: transfers leadership once the target has caught up. Done when this replica no longer leads. */
  | { readonly kind: "transfer_leadership"; readonly to: DatacenterId }
  /**
   * At a learner of the region that takes over, or at a leaderless voter there: claims the next epoch from the other
   * datacenters, fetches the most advanced of their logs, waits for the old region's lease to expire, and begins the
   * epoch with `voters`. Done when this replica is the leader.
   */
  | {
      readonly kind: "begin_epoch";
      readonly voters: readonly DatacenterId[];
      /**
       * The operator asserts that the old primary region is down: do not wait for missing promises or for the lease.
       */
      readonly isPrimaryDown: boolean;
      /** With `isPrimaryDown`: no majority of the regions responds to the operator. */
      readonly isMajorityDown?: boolean;
    }
  /** At a voter of the epoch that `claimant` is about to end: leaves it for good, as with a promise. Done when that is durable. */
  | { readonly kind: "fence"; readonly claimant: DatacenterId }
  /** Registers a datacenter that was not in the topology when this replica started. */
  | { readonly kind: "add_member"; readonly datacenter: DatacenterId; readonly region: Region };

/** The log position when the request completed. */
export interface ControlResult {
  readonly epoch: Epoch;
  /** begin_epoch: the last index that the new epoch has in common with the old one. Otherwise the commit index. */
  readonly index: LogIndex;
  /** begin_epoch only; absent from earlier releases. */
  readonly ended?: EndedEpoch;
}

// A node's status, and its conversion to and from its message. admin.proto describes the fields.
import type { Configuration } from "@kvorum/raft";
import type { NodeRuntime, RegionLease, NodeStatus as StatusMessage } from "./gen/admin.ts";

/** The type is public, so these fields keep a shape of their own. */
interface ConvertedFields {
  /** The configuration in effect at this node. */
  readonly configuration: Configuration;
  /** Where each epoch of the log begins, ascending; the last is the current one. */
  readonly lineage: readonly { readonly epoch: number; readonly startIndex: number }[];
  /** This node's view of the region lease; null if leases are disabled. */
  readonly lease: RegionLease | null;
  /** Catch-up progress, while catching up. */
  readonly catchUp: CatchUp | null;
  /** The age of the oldest commit that is known here and not applied, in ms; 0 without one, and null if the source is silent. */
  readonly backlogAgeMs: number | null;
  /** The delay of a `lag` fault, in ms. Infinite: a pause. Null without the fault; absent up to 0.12.0, which cannot inject it. */
  readonly injectedLagMs?: number | null;
  /** Absent for simulated datacenters. */
  readonly runtime?: NodeRuntime;
}

/** A status that did not come from a message may lack these. */
type OptionalField =
  | "conflicts"
  | "duplicateCallers"
  | "heldEntries"
  | "isDirectoryLost"
  | "loggedLeaseMs"
  | "replicationDelayMs"
  | "settingsDifferences"
  | "whyUnreadable";

export interface NodeStatus
  extends Omit<StatusMessage, keyof ConvertedFields | OptionalField | "regionLease">,
    Partial<Pick<StatusMessage, OptionalField>>,
    ConvertedFields {}

/** The source from which a lagging replica catches up. */
export type CatchUp =
  | { readonly kind: "log"; readonly behindEntries: number }
  | { readonly kind: "snapshot"; readonly rows: number; readonly rowsTotal: number };

export function nodeStatusToMessage({ lease, catchUp, ...same }: NodeStatus): StatusMessage {
  return {
    settingsDifferences: [],
    runtime: null,
    conflicts: [],
    duplicateCallers: [],
    loggedLeaseMs: null,
    isDirectoryLost: false,
    whyUnreadable: null,
    replicationDelayMs: 0,
    heldEntries: 0,
    ...same,
    backlogAgeMs: same.backlogAgeMs ?? Number.NaN,
    injectedLagMs: same.injectedLagMs ?? Number.NaN,
    lineage: same.lineage as StatusMessage["lineage"],
    regionLease: lease,
    catchUp: catchUp && {
      behindEntries: catchUp.kind === "log" ? catchUp.behindEntries : null,
      snapshot: catchUp.kind === "snapshot" ? catchUp : null,
    },
  };
}

export function nodeStatusFromMessage({
  regionLease,
  runtime,
  catchUp,
  injectedLagMs,
  ...same
}: StatusMessage): NodeStatus {
  return {
    ...same,
    backlogAgeMs: Number.isNaN(same.backlogAgeMs) ? null : same.backlogAgeMs,
    ...(injectedLagMs !== null && { injectedLagMs: Number.isNaN(injectedLagMs) ? null : injectedLagMs }),
    lease: regionLease,
    ...(runtime === null ? {} : { runtime }),
    catchUp:
      catchUp &&
      (catchUp.snapshot === null
        ? { kind: "log", behindEntries: catchUp.behindEntries ?? 0 }
        : { kind: "snapshot", ...catchUp.snapshot }),
  };
}

// The rules, per consistency level, for which reads a replica may serve from its own state.
import { assertNever, type Epoch, type InstantMs } from "@kvorum/base";
import type { AppliedPosition, Bookmark, Consistency, Operation } from "@kvorum/kv";

/** Operations served from the state: reads, each read of a watch, and listing databases, which is a strong read. */
export type ReadOperation = Extract<Operation, { readonly kind: "read" | "watch" | "list_databases" }>;

const STRONG: Consistency = { level: "strong" };

export function consistencyOf(operation: ReadOperation): Consistency {
  return operation.kind === "list_databases" ? STRONG : operation.consistency;
}

type BookmarkCheck =
  /** On this replica's lineage, or ahead of what the replica knows. */
  | { readonly ok: true }
  /** On a branch abandoned by a forced failover. */
  | { readonly ok: false; readonly message: string };

/** A replica's current state. */
export interface ReadContext {
  readonly now: InstantMs;
  /** The last applied entry: a read sees all of it and nothing after it. */
  readonly position: AppliedPosition;
  /** The epoch that this replica participates in. */
  readonly epoch: Epoch;
  /** The bound on the age of the state, for the provenance. */
  readonly ageMs: number | null;
  /**
   * Every commit acknowledged this long ago, in ms by the local clock, has been applied here; null if there is no
   * proof, and at a follower.
   */
  readonly provenAgeMs: number | null;
  /** The region lease is held, or none is needed. While false, a leader serves no linearizable operation. */
  readonly mayServe: boolean;
  /** Whether `mayServe` proves that no later epoch has begun. It does not if there are several regions and no region lease. */
  excludesLaterEpochs(): boolean;
  /** Set if the state has diverged or is being rebuilt: nothing is read from it. */
  readonly whyUnreadable: string | null;
  checkBookmark(bookmark: Bookmark): BookmarkCheck;
}

/** The decision for a read at this moment. */
export type ReadDecision =
  | { readonly kind: "serve" }
  /** The read may become servable here after apply, or with the region lease. */
  | { readonly kind: "wait" }
  /** Only the leader can serve it. */
  | { readonly kind: "ask_leader" }
  | { readonly kind: "refuse"; readonly code: "bookmark_lost" | "replica_diverged"; readonly message: string };

/** Whether a read of any level but strong may be served from the current applied state. */
export function verifyLocalRead(operation: ReadOperation, context: ReadContext): ReadDecision {
  if (context.whyUnreadable !== null) {
    return { kind: "refuse", code: "replica_diverged", message: context.whyUnreadable };
  }
  const consistency = consistencyOf(operation);
  switch (consistency.level) {
    case "eventual":
      return { kind: "serve" };
    case "session":
      return verifyBookmark(consistency.bookmark, context);
    case "bounded":
      return context.provenAgeMs !== null && context.provenAgeMs <= consistency.maxStalenessMs
        ? { kind: "serve" }
        : { kind: "ask_leader" };
    case "strong":
      return { kind: "ask_leader" };
    default:
      return assertNever(consistency);
  }
}

/**
 * Whether a confirmed read whose index is applied may be answered. The state then has every commit that preceded the read, so a
 * bookmark ahead of it was never issued by this cluster, unless it is of a later epoch than this leader knows of. The read is never served
 * behind the bookmark.
 */
export function verifyConfirmedRead(operation: ReadOperation, context: ReadContext): ReadDecision {
  if (context.whyUnreadable !== null) {
    return { kind: "refuse", code: "replica_diverged", message: context.whyUnreadable };
  }
  if (!context.mayServe) {
    return { kind: "wait" };
  }
  const consistency = consistencyOf(operation);
  if (consistency.level !== "session") {
    return { kind: "serve" };
  }
  const { bookmark } = consistency;
  const decision = verifyBookmark(bookmark, context);
  if (decision.kind !== "wait" || (bookmark.epoch > context.epoch && !context.excludesLaterEpochs())) {
    return decision;
  }
  const { epoch, index } = context.position;
  const found = `it is at index ${bookmark.index} of epoch ${bookmark.epoch}, and the log ends at index ${index} of epoch ${epoch}`;
  const message = `this cluster never issued the bookmark: ${found}; the cluster may have been created again`;
  return { kind: "refuse", code: "bookmark_lost", message };
}

function verifyBookmark(bookmark: Bookmark, context: ReadContext): ReadDecision {
  const check = context.checkBookmark(bookmark);
  if (!check.ok) {
    return { kind: "refuse", code: "bookmark_lost", message: check.message };
  }
  const { epoch, index } = context.position;
  return { kind: bookmark.index <= index && bookmark.epoch <= epoch ? "serve" : "wait" };
}

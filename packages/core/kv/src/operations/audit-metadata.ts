// Client metadata sent with an audited read. If a replica later finds the read stale, it can report the call site and
// whether the client already knew of the missed write.
import type { ClientId, InstantMs } from "@kvorum/base";
import { partsOfVersionstamp, type Versionstamp } from "@kvorum/keyspace";
import {
  AUDIT_CALL_SITE_LENGTH_MAX,
  AUDIT_CLIENT_NAME_LENGTH_MAX,
  AUDIT_SEQUENCE_RANGES_MAX,
  SEQUENCE_MAX,
} from "../limits.ts";
import type { Bookmark } from "./read.ts";
import { refuse } from "./refuse.ts";
import type { SequenceRange } from "./sequence-ranges.ts";

/** How an operation arrived: through the SDK's session stream, a unary call or KV Connect, or from another node. */
export type ClientSource = "sdk" | "grpc" | "kv-connect" | "peer";

export interface AuditMetadata {
  /** The id that the client's commits have in the log; null if it has made none. */
  readonly clientId: ClientId | null;
  /** The user-assigned name, or "". */
  readonly clientName: string;
  /** The read's call site, like `src/cart.ts:42`; "" if unknown. */
  readonly callSite: string;
  /**
   * Commits that the client knew were acknowledged when it sent the read, ascending. An omitted one never counts as a
   * violation.
   */
  readonly acknowledged: readonly SequenceRange[];
  /** The newest state that the client had seen in a response when it sent the read; null if none. */
  readonly seen: Bookmark | null;
  /**
   * Set for a client that cannot report what it has seen, so the nodes track that for it, whichever node it called.
   * Absent if the client reports it. Never on the wire.
   */
  readonly remembered?: RememberedClient;
}

export interface RememberedClient {
  /** The name by which the nodes identify the client. */
  readonly name: string;
  /** When the client sent the read, by the clock that all processes of a machine share. */
  readonly askedAtMs: InstantMs;
}

/** The session's bookmark after a response from a state that ends at `versionstamp`. */
export function seenAfter(seen: Bookmark | null, versionstamp: Versionstamp): Bookmark {
  const { epoch, index } = partsOfVersionstamp(versionstamp);
  const isBehind = seen !== null && (epoch < seen.epoch || (epoch === seen.epoch && index <= seen.index));
  return isBehind ? seen : { epoch, index };
}

/** @throws KvorumError invalid_argument — longer than a replica stores */
export function validateAuditMetadata(metadata: AuditMetadata | undefined): void {
  if (metadata === undefined) {
    return;
  }
  const { clientName, callSite, acknowledged } = metadata;
  if (callSite.length > AUDIT_CALL_SITE_LENGTH_MAX) {
    refuse(`a call site has at most ${AUDIT_CALL_SITE_LENGTH_MAX} characters, found ${callSite.length}`);
  }
  if (clientName.length > AUDIT_CLIENT_NAME_LENGTH_MAX) {
    refuse(`a client's name has at most ${AUDIT_CLIENT_NAME_LENGTH_MAX} characters, found ${clientName.length}`);
  }
  if (acknowledged.length > AUDIT_SEQUENCE_RANGES_MAX) {
    refuse(`acknowledged: at most ${AUDIT_SEQUENCE_RANGES_MAX} ranges, found ${acknowledged.length}`);
  }
  for (const { first, last } of acknowledged) {
    if (!(first >= 1 && first <= last && last <= SEQUENCE_MAX)) {
      refuse(`acknowledged: a range of sequences has 1 ≤ first ≤ last ≤ 2^48-1, found ${first}..${last}`);
    }
  }
}

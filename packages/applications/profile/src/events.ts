// What an application's process reports. Keys and versionstamps are hex, which survives JSON and sorts as the bytes do.
// Instants are in ms since 1970.
import type { ProfiledCall, ProfiledRequest } from "./profile.ts";

export interface HexRange {
  readonly start: string;
  readonly end: string;
}

/** What caused a call. */
export interface Origin {
  /** Unique in the process. */
  readonly id: number;
  readonly trigger: ProfiledRequest["kind"];
  readonly name: string;
  /** Null: it has no duration of its own, as an event stream or background work, and pauses delimit its groups of calls. */
  readonly startedAtMs: number | null;
}

interface RoundTrip
  extends Pick<
    ProfiledCall,
    | "callId"
    | "method"
    | "database"
    | "durationMs"
    | "hasReconnected"
    | "outcome"
    | "toPrimary"
    | "entries"
    | "valueBytes"
    | "frames"
  > {
  readonly origin: Origin;
  /** The origin of the request that caused the call, and had ended before it. A recording attributes it to that request. */
  readonly afterOriginId?: number | undefined;
  /** The dependency through which the application made the call. */
  readonly library?: { readonly name: string; readonly method: string } | undefined;
  readonly startedAtMs: number;
  /** The request waited for no timer or I/O between an earlier KV result and this call. */
  readonly followsAtOnce: boolean;
  /** Of the commit, or of the state that was read; null when there is none. */
  readonly versionstamp: string | null;
}

export interface ReadEvent extends RoundTrip {
  readonly kind: "read";
  /** The keys that the answer covers: a range that reached its limit ends at its last entry. */
  readonly ranges: readonly (HexRange & { readonly entries: number })[];
  /** The first range as it was requested. */
  readonly requested: HexRange | null;
  readonly consistency: string;
  /** Of a bounded read. */
  readonly maxStalenessMs?: number;
  readonly servedBy: string | null;
}

export interface WriteEvent extends RoundTrip {
  readonly kind: "write";
  readonly keys: readonly string[];
  readonly checkedKeys: readonly string[];
}

export type CallEvent = ReadEvent | WriteEvent;

/** A list without a limit that the application read to its end. */
export interface WholeList {
  readonly callId: number;
  readonly batchSize: number;
}

/** The end of a request. Follows the events of all its calls. */
export interface RequestEvent extends Pick<ProfiledRequest, "status" | "failed"> {
  readonly kind: "request";
  readonly originId: number;
  /** Null: the response is an event stream, and further calls follow. */
  readonly durationMs: number | null;
  readonly wholeLists?: readonly WholeList[] | undefined;
}

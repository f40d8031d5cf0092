// What an application's process reports. Keys and versionstamps are hex, which survives JSON and sorts as the bytes do.
// Instants are in ms since 1970.
import type { ProfiledCall, ProfiledRequest } from "./profile.ts";

export interface HexRange {
  readonly start: string;
  readonly end: string;
}

interface RoundTrip
  extends Pick<
    ProfiledCall,
    "callId" | "method" | "database" | "durationMs" | "outcome" | "toPrimary" | "entries" | "valueBytes" | "frames"
  > {
  /** Null outside a request. */
  readonly requestId: number | null;
  readonly startedAtMs: number;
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
  readonly servedBy: string | null;
}

export interface WriteEvent extends RoundTrip {
  readonly kind: "write";
  readonly keys: readonly string[];
}

export type CallEvent = ReadEvent | WriteEvent;

/** Follows the events of all its calls. */
export interface RequestEvent
  extends Pick<ProfiledRequest, "name" | "status" | "failed" | "startedAtMs" | "durationMs" | "roundTrips"> {
  readonly kind: "request";
  readonly requestId: number;
  readonly trigger: ProfiledRequest["kind"];
}

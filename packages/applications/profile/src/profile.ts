// The request profile as plain data: the content of profile.json, and what the console shows.

export interface Profile {
  readonly version: 1;
  readonly command: readonly string[];
  /** In ms since 1970. */
  readonly startedAtMs: number;
  readonly durationMs: number;
  readonly regions: readonly string[];
  /** One row per route and region, over the whole run. */
  readonly routes: readonly RouteSummary[];
  /** For the regions from which a route was not requested. */
  readonly estimates: readonly RouteEstimate[];
  /** Over the whole run, the slowest first. */
  readonly findings: readonly FindingSummary[];
  readonly traffic: Traffic;
  /** The most recent requests that made a KV call, oldest first. */
  readonly requests: readonly ProfiledRequest[];
}

/** `write` is a set, an enqueue or an atomic commit; `list` is one batch. */
export type CallKind = "write" | "delete" | "strongRead" | "sessionRead" | "boundedRead" | "eventualRead" | "list";

/** Statistics of all calls but watches and those of the start-up, for `kvorum scenario new --from`. */
export interface Traffic {
  /** From the start of the first call to the end of the last. */
  readonly activeMs: number;
  readonly regions: readonly { readonly region: string; readonly calls: Partial<Record<CallKind, number>> }[];
  /** `collisionProbability` measures skew: the probability that two accesses use the same key. */
  readonly keys: { readonly distinct: number; readonly collisionProbability: number };
  /** Of all values of one write. */
  readonly writeBytes: { readonly min: number; readonly mean: number; readonly max: number };
  /** Batches, how many of them were strong, and the entries of all. */
  readonly lists: { readonly count: number; readonly strong: number; readonly entries: number };
}

export interface ProfileSource {
  snapshot(): Profile;
  /** Calls `listener` for each finished request, until the returned function is called. */
  subscribe(listener: (request: ProfiledRequest) => void): () => void;
}

export interface ProfiledRequest {
  readonly id: number;
  /**
   * `background`: consecutive calls outside any handler, as at start-up or in a test. `unattributed`: such calls during a request,
   * which may have waited for them.
   */
  readonly kind: "http" | "websocket" | "queue" | "cron" | "background" | "unattributed";
  readonly region: string;
  /** `GET /notes/7`, without the query. */
  readonly name: string;
  /** `GET /notes/:id`. */
  readonly route: string;
  /** Of an HTTP response. */
  readonly status: number | null;
  /** The handler threw. */
  readonly failed: boolean;
  /** In ms since 1970. */
  readonly startedAtMs: number;
  readonly durationMs: number;
  /** The part of the duration in which a KV call was in flight. */
  readonly kvMs: number;
  /** Sequential round trips to the primary region. Concurrent calls count once. */
  readonly roundTrips: number;
  readonly primaryRegion: string;
  /** In the order in which they began. */
  readonly calls: readonly ProfiledCall[];
  /** Calls past the limit per request: counted in `roundTrips`, but not listed. */
  readonly callsOmitted: number;
  readonly findings: readonly Finding[];
}

/** One round trip of a KV call. A list has one per batch. */
export interface ProfiledCall {
  /** Shared by the batches of a list. */
  readonly callId: number;
  /** Of the API: get, getMany, list, watch, set, delete, enqueue, commit. */
  readonly method: string;
  readonly database: string;
  /** The first key, or the prefix of a list: `["note", 7]`. Empty for a call without keys. */
  readonly key: string;
  /** `["note", *]`. */
  readonly keyPattern: string;
  /** Null for a write. */
  readonly consistency: string | null;
  /** From the start of the request. A call that was not awaited may end after the request. */
  readonly offsetMs: number;
  readonly durationMs: number;
  /** The duration includes a connection set-up, because the client had been idle. Absent if it does not. */
  readonly hasReconnected?: boolean;
  /** `ok`, `check_failed` or an error code. */
  readonly outcome: string;
  /** The datacenter; null when the call failed. */
  readonly servedBy: string | null;
  /** A write, a strong read, or a weaker read that the primary region answered in place of a replica in the caller's region. */
  readonly toPrimary: boolean;
  /** Entries read, or mutations and messages written. */
  readonly entries: number;
  readonly valueBytes: number;
  /** Whether a read missed a committed write; null when that could not be determined. */
  readonly stale: boolean | null;
  /** The application's write that was acknowledged before this read began, and that it missed. */
  readonly missedWrite: { readonly region: string; readonly frames: readonly string[] } | null;
  /** Up to two application frames as `file:line`, innermost first. */
  readonly frames: readonly string[];
}

export type FindingKind =
  | "sequential_reads"
  | "sequential_writes"
  | "repeated_read"
  | "separate_writes"
  | "list_batches"
  | "unlimited_list"
  | "conflict_retries"
  | "missed_own_write";

export interface Finding {
  readonly kind: FindingKind;
  /** `10 × get ["note", *] strong`. */
  readonly summary: string;
  /** Empty unless the calls show that a change is safe. */
  readonly advice: string;
  readonly frames: readonly string[];
  /** Round trips involved, and how long at least one of them was in flight. */
  readonly count: number;
  readonly durationMs: number;
  /** The part of that time that following the advice would save. */
  readonly savedMs: number;
}

/** The slowest occurrence of a finding in a route, and where else it occurred. */
export interface FindingSummary extends Finding {
  readonly route: string;
  readonly regions: readonly string[];
  readonly occurrences: number;
}

export interface RouteSummary {
  readonly kind: ProfiledRequest["kind"];
  readonly route: string;
  readonly region: string;
  readonly requests: number;
  readonly calls: number;
  readonly staleReads: number;
  readonly roundTripsMax: number;
  readonly durationMs: { readonly p50: number; readonly p99: number; readonly max: number };
  /** The median of recent requests. */
  readonly kvMs: number;
}

/** Medians of recent requests in other regions, with this region's round-trip times. */
export interface RouteEstimate {
  readonly route: string;
  readonly region: string;
  readonly durationMs: number;
  readonly kvMs: number;
}

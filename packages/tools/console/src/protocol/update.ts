// The updates that the Cluster view receives. It renders nothing else, so a page that connects later or rewinds shows the same.
// Times are in ms since the start, on the cluster's clock.
import type { SpaceTime } from "@kvorum/drawing";
import type { FlowKind } from "@kvorum/measurements";
import type { Topology } from "@kvorum/wan";
import type { KeyVersion } from "./key-version.ts";
import type { RoundTripsMs } from "./round-trips.ts";
import type { SavedLesson } from "./saved-lesson.ts";
import type { Scene } from "./scene.ts";
import type { TimedAction } from "./user-action.ts";

/** The settings of a playground cluster. */
export interface ClusterSettings {
  /** Null: the default of `kvorum up`. */
  readonly regionLeaseMs: number | null;
  readonly operationsOpenMax: number | null;
  /** The start date of a scenario that sets one, in ms since 1970. */
  readonly startAtMs?: number;
}

/** A cluster and the origin of its clock. */
export interface ClusterInstance {
  readonly mode: "live" | "sim";
  readonly topology: Topology;
  readonly roundTripsMs: RoundTripsMs;
  /** The preset or list of regions that links name; if absent, a link embeds the topology. */
  readonly preset?: string;
  /** Absent: the defaults. */
  readonly settings?: ClusterSettings;
  /** The playground's seed; null for a live cluster, which is not reproducible. */
  readonly seed: number | null;
  /** Counts the playground's clusters. A rewind keeps it. */
  readonly serial?: number;
  /** The command that starts a live cluster once it has stopped. */
  readonly startCommand?: string;
}

/** `refused`: the console's server does not accept the page's token. */
export type Connection = "connected" | "lost" | "refused";

export type { FlowKind };

/** Messages of one kind sent on one path at about the same time. Endpoints are datacenters, or regions for clients. */
export interface Flow {
  readonly kind: FlowKind;
  readonly from: string;
  readonly to: string;
  readonly messages: number;
  readonly sentAtMs: number;
  /** Null: lost in transit. */
  readonly arrivesAtMs: number | null;
}

/** One segment of an operation's path. Endpoints are as in a Flow. */
export interface Leg {
  readonly from: string;
  readonly to: string;
  readonly what: string;
  readonly sentAtMs: number;
  readonly arrivedAtMs: number;
}

export interface Failure {
  readonly code: string;
  readonly message: string;
}

/** The result of an action. */
export type ActionOutcome =
  | {
      readonly kind: "written";
      /** Equal for all spellings of a key; null for a queue message. */
      readonly keyId: string | null;
      readonly version: KeyVersion;
      readonly datacentersDurable: number;
    }
  | ({
      readonly kind: "read";
      readonly keyId: string;
      readonly datacenter: string;
      readonly region: string;
      /** Null if unknown. */
      readonly ageMs: number | null;
      readonly isStrong: boolean;
    } & KeyVersion)
  | {
      readonly kind: "failed_over";
      readonly epoch: number;
      /** Set for a forced failover. `commits` is null if unknown. */
      readonly lost: { readonly commits: number | null; readonly versionstamps: readonly string[] } | null;
    }
  | { readonly kind: "done" }
  | ({ readonly kind: "failed" } & Failure);

export interface ActionEnd {
  readonly atMs: number;
  /** For a client's operation, from its request to its response: without opening the client. */
  readonly tookMs: number;
  readonly outcome: ActionOutcome;
}

/** The latest version of a key, by a strong read that followed an eventual one. */
export interface Verification extends KeyVersion {
  /** Null if unknown. */
  readonly committedAtMs: number | null;
}

/** An entry in the ordered history of a world. */
export type Event =
  | ({ readonly kind: "acted" } & TimedAction)
  | ({ readonly kind: "ended"; readonly id: number } & ActionEnd)
  /** These two follow the end of a client's operation, so that they never delay it. */
  | { readonly kind: "path"; readonly id: number; readonly atMs: number; readonly legs: readonly Leg[] }
  | { readonly kind: "verified"; readonly id: number; readonly atMs: number; readonly latest: Verification }
  /** A write's trace. `id` is that of the write action. */
  | { readonly kind: "trace"; readonly id: number; readonly atMs: number; readonly spaceTime: SpaceTime }
  /** A listening client received a message. */
  | { readonly kind: "delivered"; readonly id: number; readonly atMs: number; readonly value: string }
  /** A fault begins. The `healed` event with the same `id` ends it. */
  | {
      readonly kind: "broken";
      readonly id: string;
      readonly atMs: number;
      readonly says: string;
      readonly places: readonly string[];
    }
  | { readonly kind: "healed"; readonly id: string; readonly atMs: number }
  | { readonly kind: "elected"; readonly atMs: number; readonly leader: string; readonly term: number }
  | { readonly kind: "new_primary"; readonly atMs: number; readonly region: string; readonly epoch: number }
  /** A datacenter returned with writes that a forced failover lost, and quarantined them as a branch. */
  | {
      readonly kind: "branch_kept";
      readonly atMs: number;
      readonly datacenter: string;
      readonly branch: string;
      readonly entries: number;
    };

export type OperationKind = "write" | "strong_read" | "session_read" | "eventual_read";

/** Measurements since the previous sample. */
export interface Sample {
  readonly atMs: number;
  /** Whether anything was written since the start. */
  readonly hasWrites: boolean;
  readonly regions: readonly {
    readonly region: string;
    /** Of the latest entry that the region applied since then, or the age of its backlog if that is more; null: neither was measured. */
    readonly lagMs: number | null;
  }[];
  /** Median latencies of the page's clients and of a running scenario. */
  readonly latencies: readonly {
    readonly region: string;
    readonly operation: OperationKind;
    readonly count: number;
    readonly medianMs: number;
  }[];
}

/** The state of the clock. Only the playground's can be controlled. */
export interface TimeState {
  /** The current time. */
  readonly atMs: number;
  /** The latest time reached on this timeline, and the limit for seeking forward. */
  readonly endMs: number;
  /** Progress of a seek; the display may be ahead of the replay. Absent when not seeking. */
  readonly way?: { readonly atMs: number; readonly toMs: number };
  /** Cluster time per real time; 0: paused. */
  readonly speed: number;
  /** Whether time can be paused, rewound and sped up. */
  readonly isVirtual: boolean;
  /** A hash of all delivered messages: equal hashes mean equal histories. Null for a live cluster. */
  readonly traceHash: string | null;
}

export type Update =
  /** Invalidates all earlier updates. */
  | { readonly kind: "world"; readonly world: ClusterInstance }
  /** From the page's own channel. A `world` update means that it is connected. */
  | { readonly kind: "disconnected"; readonly connection: Exclude<Connection, "connected"> }
  /** The playground's actions for a link, including those after the present time of a rewind. */
  | { readonly kind: "recording"; readonly acts: readonly TimedAction[] }
  /** The page's own state in the moment that the playground has opened. */
  | { readonly kind: "opened"; readonly speed: number | null; readonly lesson: SavedLesson | null }
  | { readonly kind: "time"; readonly time: TimeState }
  | { readonly kind: "scene"; readonly scene: Scene }
  | { readonly kind: "sample"; readonly sample: Sample }
  | { readonly kind: "flows"; readonly flows: readonly Flow[] }
  | { readonly kind: "event"; readonly event: Event }
  /** A message for the user that belongs to no action, such as why a link could not be opened. */
  | { readonly kind: "notice"; readonly message: string };

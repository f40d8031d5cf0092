// The updates that the Cluster view receives. It renders nothing else, so a page that connects later or rewinds shows the same.
// Times are in ms since the start, on the cluster's clock. Field names and kinds are a released wire format.
import type { SpaceTime } from "@kvorum/drawing";
import type { FlowKind } from "@kvorum/measurements";
import type { Topology } from "@kvorum/wan";
import type { Scene } from "./scene.ts";
import type { TimedAction } from "./user-action.ts";

/** What a cluster of a playground was started with. */
export interface ClusterSettings {
  /** Null: as `kvorum up` has it. */
  readonly regionLeaseMs: number | null;
  readonly operationsOpenMax: number | null;
}

/** A cluster and where its time begins. */
export interface World {
  readonly mode: "live" | "sim";
  readonly topology: Topology;
  /** The name that a link gives the topology; absent: it holds all of it. */
  readonly preset?: string;
  /** Absent: the usual ones. */
  readonly settings?: ClusterSettings;
  /** Of a playground; null: a running cluster has no seed that would bring it back. */
  readonly seed: number | null;
}

export type { FlowKind };

/** Messages of one kind that took one way at about the same time. Ends are datacenters, or regions for the clients in them. */
export interface Flow {
  readonly kind: FlowKind;
  readonly from: string;
  readonly to: string;
  readonly messages: number;
  readonly sentAtMs: number;
  /** Null: they are lost on the way. */
  readonly arrivesAtMs: number | null;
}

/** A part of the way that an operation took. Ends as of a flow. */
export interface Leg {
  readonly from: string;
  readonly to: string;
  readonly what: string;
  readonly sentAtMs: number;
  readonly arrivedAtMs: number;
}

/** A version that a read did not show although it was committed before the read was answered. */
export interface Missed {
  /** As text; null: the key had been deleted. */
  readonly value: string | null;
  readonly versionstamp: string;
  /** Between its commit and the answer. */
  readonly committedBeforeMs: number;
}

/** What came of an act. */
export type Outcome =
  | {
      readonly kind: "written";
      readonly versionstamp: string;
      readonly datacentersDurable: number;
      readonly legs: readonly Leg[];
    }
  | {
      readonly kind: "read";
      /** As text; null: there is none. */
      readonly value: string | null;
      readonly versionstamp: string | null;
      readonly datacenter: string;
      readonly region: string;
      readonly ageMs: number | null;
      readonly isStrong: boolean;
      readonly missed: Missed | null;
      readonly legs: readonly Leg[];
    }
  | {
      readonly kind: "failed_over";
      readonly epoch: number;
      /** Of a forced one. `commits` null: nobody knows. */
      readonly lost: { readonly commits: number | null; readonly versionstamps: readonly string[] } | null;
    }
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly code: string; readonly message: string };

/** What goes into the history of a world, in its order. */
export type Event =
  | ({ readonly kind: "acted" } & TimedAction)
  | { readonly kind: "ended"; readonly id: number; readonly atMs: number; readonly outcome: Outcome }
  /** The way of a write, when it is known as far as it will be. `id` is of the act that wrote. */
  | { readonly kind: "story"; readonly id: number; readonly atMs: number; readonly spaceTime: SpaceTime }
  /** A listening client was handed a message. */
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
  /** A datacenter came back with what a forced failover had cut off, and keeps it for people as a branch. */
  | {
      readonly kind: "branch_kept";
      readonly atMs: number;
      readonly datacenter: string;
      readonly branch: string;
      readonly entries: number;
    };

export type OperationKind = "write" | "strong_read" | "eventual_read";

/** Measurements since the previous sample. */
export interface Sample {
  readonly atMs: number;
  readonly regions: readonly { readonly region: string; readonly ageMs: number | null }[];
  /** Of the page's own clients and of a scenario that runs; medians. */
  readonly latencies: readonly {
    readonly region: string;
    readonly operation: OperationKind;
    readonly count: number;
    readonly medianMs: number;
  }[];
}

/** How time passes; only a playground's can be told to. */
export interface TimeState {
  /** Where it stands. */
  readonly atMs: number;
  /** The latest moment that there was on this branch of events: one can go forward to it. */
  readonly endMs: number;
  /** The cluster is on its way to a moment, through all that lies before it; the picture may be ahead of it. Absent: it is there. */
  readonly way?: { readonly atMs: number; readonly toMs: number };
  /** Cluster time over time of day; 0: it stands still. */
  readonly speed: number;
  /** Whether it can be stopped, turned back and made faster. */
  readonly isOurs: boolean;
  /** Fingerprint of every message that arrived until now: equal hashes, equal histories. Null: of a running cluster there is none. */
  readonly traceHash: string | null;
}

export type Update =
  /** Everything that was told before is void. */
  | { readonly kind: "world"; readonly world: World }
  | { readonly kind: "time"; readonly time: TimeState }
  | { readonly kind: "scene"; readonly scene: Scene }
  | { readonly kind: "sample"; readonly sample: Sample }
  | { readonly kind: "flows"; readonly flows: readonly Flow[] }
  | { readonly kind: "event"; readonly event: Event }
  /** For the person who looks, and about no act: why a link could not be opened. */
  | { readonly kind: "notice"; readonly message: string };

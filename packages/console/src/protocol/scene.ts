// A snapshot of the cluster's status. Times are in ms since the start, on the cluster's clock.
import type { Check, RunStep } from "@kvorum/scenario";
import type { LinkChange } from "@kvorum/wan";

/** What a datacenter does for the others. `relay`: the learner that pulls over the ocean for its region. */
export type Role = "leader" | "voter" | "relay" | "learner";

export interface SceneDatacenter {
  readonly datacenter: string;
  readonly region: string;
  readonly part: Role;
  /** `silent`: its process runs and does not answer. */
  readonly state: "up" | "catching_up" | "paused" | "silent" | "gone" | "diverged";
  /** Committed by the leader and not applied there; null: nobody knows. */
  readonly lagEntries: number | null;
  /** How old its state is, or how long it has heard nothing of the leader; null: nobody knows. */
  readonly ageMs: number | null;
  /** How much longer each flush of its disk takes; null: no longer. */
  readonly flushMs: number | null;
}

export interface SceneRegion {
  readonly region: string;
  /** Of its datacenter that is furthest; null: nobody knows, or it has clients only. */
  readonly ageMs: number | null;
  readonly lagEntries: number | null;
}

/** What a region answers to an eventual read of the watched key. */
export interface RegionValue {
  readonly region: string;
  /** As text; null: there is none. */
  readonly value: string | null;
  readonly versionstamp: string | null;
  /** The region does not answer. */
  readonly isSilent: boolean;
}

/** A scenario that runs. */
export interface SceneRun {
  readonly title: string;
  readonly step: RunStep;
  readonly phase: string;
  /** 0..1. */
  readonly fraction: number;
  /** Empty until the run ends. */
  readonly checks: readonly Check[];
  /** Why it came to nothing; null: it did not. */
  readonly failure: string | null;
}

export interface Scene {
  readonly atMs: number;
  readonly leader: string | null;
  readonly term: number;
  readonly epoch: number;
  readonly primaryRegion: string;
  readonly datacenters: readonly SceneDatacenter[];
  readonly regions: readonly SceneRegion[];
  /** Every change in force. */
  readonly links: readonly LinkChange[];
  readonly watched: { readonly key: string; readonly values: readonly RegionValue[] } | null;
  /** Null: none was run. */
  readonly run: SceneRun | null;
}

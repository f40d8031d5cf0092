// Picks the primary, a near and a far region of the current cluster for a lesson.
import { distinctNameOf } from "../../protocol/region-names.ts";
import { regionsByDistance } from "../../protocol/round-trips.ts";
import type { ClusterInstance } from "../../protocol/update.ts";

export interface LessonRegion {
  readonly region: string;
  /** The display name. */
  readonly name: string;
}

export interface LessonRegions {
  /** The primary region: it takes all writes. */
  readonly home: LessonRegion;
  /** The nearest and the farthest other region with replicas, by round-trip time; `home` if there is none. */
  readonly near: LessonRegion;
  readonly far: LessonRegion;
}

export function lessonRegionsOf({ topology, roundTripsMs }: ClusterInstance, home: string): LessonRegions {
  const others = regionsByDistance(roundTripsMs, home);
  const named = (region: string): LessonRegion => ({ region, name: distinctNameOf(topology, region) });
  return { home: named(home), near: named(others.at(0) ?? home), far: named(others.at(-1) ?? home) };
}

// Picks the primary, a near and a far region of the current cluster for a lesson.
import { placeOf, type Topology } from "@kvorum/wan";

export interface LessonRegion {
  readonly region: string;
  /** The display name. */
  readonly name: string;
}

export interface LessonRegions {
  /** The primary region: it takes all writes. */
  readonly home: LessonRegion;
  /** Two other regions with replicas; the same one if there is no third. */
  readonly near: LessonRegion;
  readonly far: LessonRegion;
}

/** Null: lessons need a second region. */
export function lessonRegionsOf({ regions }: Pick<Topology, "regions">, primaryRegion: string): LessonRegions | null {
  const others = regions.filter(({ region, datacenters }) => region !== primaryRegion && datacenters.length > 0);
  const near = others.at(0);
  const far = others.at(-1);
  return near === undefined || far === undefined
    ? null
    : { home: named(primaryRegion), near: named(near.region), far: named(far.region) };
}

function named(region: string): LessonRegion {
  return { region, name: placeOf(region) };
}

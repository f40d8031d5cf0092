// The one display name of a region, for every view.
import { placeOf } from "@kvorum/wan";

/** The regions that have datacenters, as a topology or a scene lists them. */
export interface ClusterRegions {
  readonly regions: readonly { readonly region: string }[];
}

/** A region's city, or its code if another region is in the same city. */
export function distinctNameOf(cluster: ClusterRegions, region: string): string {
  return isSecondInPlace(cluster, region) ? region : placeOf(region);
}

/** Whether another region has datacenters in the same city. */
export function isSecondInPlace({ regions }: ClusterRegions, region: string): boolean {
  return regions.some((one) => one.region !== region && placeOf(one.region) === placeOf(region));
}

// Formats times and places.
import { type ClusterRegions, distinctNameOf } from "../../protocol/region-names.ts";

/** Time since the start: 0:07.25. */
export function formatTime(atMs: number): string {
  const hundredths = Math.floor(atMs / 10);
  const minutes = Math.floor(hundredths / 6_000);
  return `${minutes}:${((hundredths % 6_000) / 100).toFixed(2).padStart(5, "0")}`;
}

/** Replaces region ids in a message with display names. Datacenters keep their ids, as on the map. */
export function formatPlaces(text: string, cluster: ClusterRegions): string {
  return cluster.regions.reduce(
    (said, { region }) => said.replaceAll(new RegExp(`\\b${region}\\b(?!-)`, "g"), distinctNameOf(cluster, region)),
    text,
  );
}

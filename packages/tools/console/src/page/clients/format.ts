// Formats times and places.
import { placeOf, type Topology } from "@kvorum/wan";

/** Time since the start: 0:07.25. */
export function formatTime(atMs: number): string {
  const hundredths = Math.floor(atMs / 10);
  const minutes = Math.floor(hundredths / 6_000);
  return `${minutes}:${((hundredths % 6_000) / 100).toFixed(2).padStart(5, "0")}`;
}

/** Replaces region ids in a message with display names. Datacenters keep their ids, as on the map. */
export function formatPlaces(text: string, { regions }: Pick<Topology, "regions">): string {
  return regions.reduce(
    (said, { region }) => said.replaceAll(new RegExp(`\\b${region}\\b(?!-)`, "g"), placeOf(region)),
    text,
  );
}

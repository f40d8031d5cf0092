// Formats durations, times and places.
import { placeOf, type Topology } from "@kvorum/wan";

/** Two or three digits, in the unit that people would use: 1.2 ms, 86 ms, 1.4 s, 3 min. */
export function formatDuration(durationMs: number): string {
  if (durationMs < 9.95) {
    return `${Number(durationMs.toFixed(1))} ms`;
  }
  if (durationMs < 999.5) {
    return `${Math.round(durationMs)} ms`;
  }
  return durationMs < 99_500
    ? `${Number((durationMs / 1_000).toFixed(1))} s`
    : `${Math.round(durationMs / 60_000)} min`;
}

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

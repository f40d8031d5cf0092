// Suggests a region or datacenter for an unknown name, such as a city name or a typo.
import { nearestName } from "./nearest-name.ts";
import { placeOf } from "./region-places.ts";

/** "did you mean asia-southeast1 (Singapore)?", or every name where none is near enough: the end of a message. */
export function meantPlaceText(written: string, known: readonly string[]): string {
  const meant = nearestName(written, known) ?? regionCalled(written, known);
  return meant === undefined ? `there are ${known.join(", ")}` : `did you mean ${withPlace(meant)}?`;
}

/** The name of a region as people read it: "asia-southeast1 (Singapore)". */
function withPlace(name: string): string {
  const place = placeOf(name);
  return place === name ? name : `${name} (${place})`;
}

/** The region that people call so, give or take a letter, in any case, with or without its accents. */
function regionCalled(written: string, known: readonly string[]): string | undefined {
  const nearest = nearestName(
    plain(written),
    known.map((name) => plain(placeOf(name))),
  );
  return known.find((name) => plain(placeOf(name)) === nearest);
}

/** Combining marks are what is left of an accent after the decomposition. */
function plain(name: string): string {
  return name
    .normalize("NFD")
    .replace(/\p{Mark}/gu, "")
    .toLowerCase();
}

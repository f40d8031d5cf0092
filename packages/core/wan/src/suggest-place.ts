// Suggests a region or datacenter for an unknown name, such as a city name or a typo.
import { nearestName } from "./nearest-name.ts";
import { placeOf } from "./region-places.ts";

/** The suffix of an error message: "did you mean asia-southeast1 (Singapore)?", or all names if none is close. */
export function placeSuggestion(written: string, known: readonly string[]): string {
  const meant = nearestName(written, known) ?? regionCalled(written, known);
  return meant === undefined ? `there are ${known.join(", ")}` : `did you mean ${withPlace(meant)}?`;
}

/** A region with its display name: "asia-southeast1 (Singapore)". */
function withPlace(name: string): string {
  const place = placeOf(name);
  return place === name ? name : `${name} (${place})`;
}

/** The region with this display name, ignoring case, accents and one wrong letter. */
function regionCalled(written: string, known: readonly string[]): string | undefined {
  const nearest = nearestName(
    plain(written),
    known.map((name) => plain(placeOf(name))),
  );
  return known.find((name) => plain(placeOf(name)) === nearest);
}

/** Decomposition turns accents into combining marks. */
function plain(name: string): string {
  return name
    .normalize("NFD")
    .replace(/\p{Mark}/gu, "")
    .toLowerCase();
}

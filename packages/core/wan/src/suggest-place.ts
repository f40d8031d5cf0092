// Suggests a region or datacenter for an unknown name, such as a city name or a typo.
import { nearestName } from "./nearest-name.ts";
import { CLOUD_REGIONS, findCloud, placeOf } from "./region-places.ts";

/** The suffix of an error message: "did you mean asia-southeast1 (Singapore)?", or all names if none is close. */
export function placeSuggestion(written: string, known: readonly string[]): string {
  return findSuggestion(written, known) ?? `there are ${known.join(", ")}`;
}

/** Suggests one of `preferred`, or any cloud region. Of equally close ones, those in the clouds of `preferred` come first. */
export function findCloudSuggestion(written: string, preferred: readonly string[]): string | undefined {
  const clouds = preferred.map(findCloud);
  return findSuggestion(written, [
    ...preferred,
    ...CLOUD_REGIONS.filter((it) => clouds.includes(findCloud(it))),
    ...CLOUD_REGIONS,
  ]);
}

/** A cloud region is no typo: a region with a similar code may be on another continent. */
function findSuggestion(written: string, known: readonly string[]): string | undefined {
  const meant = CLOUD_REGIONS.includes(written)
    ? known.find((name) => placeOf(name) === placeOf(written))
    : (nearestName(written, known) ?? regionCalled(written, known));
  return meant && `did you mean ${withPlace(meant)}?`;
}

/** A region with its display name: "asia-southeast1 (Singapore)". */
export function withPlace(name: string): string {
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

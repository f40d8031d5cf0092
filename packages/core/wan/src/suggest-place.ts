// Suggests a region or datacenter for an unknown name, such as a city name, a country or a typo.
import { nearestName } from "@kvorum/base";
import { slugOf } from "./region-name.ts";
import { CLOUD_REGIONS, findCloud, placeOf } from "./region-places.ts";

/** The slugs of regions in China, for governments and in sovereign clouds. Their networks are separate, and no source measures them. */
const ISOLATED =
  /^(?:aws-|azure-)?(?:cn-|china|beijing|ningxia|shanghai|us-?(?:gov|dod|iso)|gov-?cloud|eusc-|european-sovereign)/;

/** The places of each country or state that is not a place itself. */
const AREAS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    australia: ["Sydney", "Melbourne", "Canberra"],
    brazil: ["São Paulo", "Rio de Janeiro"],
    california: ["Los Angeles", "Northern California"],
    canada: ["Montréal", "Toronto", "Québec", "Calgary"],
    chile: ["Santiago"],
    denmark: ["Copenhagen"],
    france: ["Paris", "Marseille"],
    germany: ["Frankfurt", "Berlin"],
    india: ["Mumbai", "Delhi", "Pune", "Hyderabad", "Chennai"],
    indonesia: ["Jakarta"],
    israel: ["Tel Aviv"],
    italy: ["Milan", "Turin"],
    japan: ["Tokyo", "Osaka"],
    korea: ["Seoul", "Busan"],
    norway: ["Oslo", "Stavanger"],
    poland: ["Warsaw"],
    "saudi-arabia": ["Dammam", "Riyadh"],
    "south-africa": ["Johannesburg", "Cape Town"],
    "south-korea": ["Seoul", "Busan"],
    spain: ["Madrid", "Aragón"],
    sweden: ["Stockholm", "Gävle", "Malmö"],
    switzerland: ["Zurich", "Geneva"],
    texas: ["Dallas", "San Antonio"],
    uk: ["London", "Cardiff"],
    "us-east": ["Virginia", "Ohio", "South Carolina"],
    "us-west": ["Oregon", "Northern California", "Los Angeles", "Washington"],
  }),
);

/** The suffix of an error message: "did you mean asia-southeast1 (Singapore)?", or all names if none is close. */
export function placeSuggestion(written: string, known: readonly string[]): string {
  return findIsolatedAdvice(written, known) ?? findSuggestion(written, known) ?? `there are ${known.join(", ")}`;
}

/** Suggests one of `preferred`, or any cloud region. Of equally close ones, those in the clouds of `preferred` come first. */
export function findCloudSuggestion(written: string, preferred: readonly string[]): string | undefined {
  return (
    findIsolatedAdvice(written, preferred) ??
    findAreaSuggestion(written, preferred) ??
    findSuggestion(written, [...preferred, ...inCloudsOf(preferred, CLOUD_REGIONS), ...CLOUD_REGIONS])
  );
}

/**
 * What to do about a region in China, GovCloud or a sovereign cloud; undefined for any other name.
 * @param known if it has such a name, the user has given the times, and `written` is more likely a typo
 */
export function findIsolatedAdvice(written: string, known: readonly string[] = []): string | undefined {
  return ISOLATED.test(slugOf(written)) && !known.some((name) => ISOLATED.test(name))
    ? "kvorum has no built-in round-trip times for China, GovCloud or sovereign clouds: give yours as links or latencies in a topology file"
    : undefined;
}

/** The regions of a country, in the clouds of `preferred` if they have any; undefined if the name is no country. */
export function findAreaSuggestion(written: string, preferred: readonly string[]): string | undefined {
  const regions = (AREAS.get(slugOf(written)) ?? []).flatMap((place) =>
    CLOUD_REGIONS.filter((region) => placeOf(region) === place),
  );
  const shown = [inCloudsOf(preferred, regions), regions].find(({ length }) => length > 0);
  return shown && `did you mean ${shown.map(withPlace).join(" or ")}?`;
}

/** A region with its display name: "asia-southeast1 (Singapore)". */
export function withPlace(name: string): string {
  const place = placeOf(name);
  return place === name ? name : `${name} (${place})`;
}

function inCloudsOf(preferred: readonly string[], regions: readonly string[]): readonly string[] {
  const clouds = preferred.map(findCloud);
  return regions.filter((region) => clouds.includes(findCloud(region)));
}

/** A cloud region is no typo: a region with a similar code may be on another continent. */
function findSuggestion(written: string, known: readonly string[]): string | undefined {
  const meant = CLOUD_REGIONS.includes(written)
    ? known.find((name) => placeOf(name) === placeOf(written))
    : (nearestName(written, known) ?? regionInPlaceLike(written, known));
  return meant && `did you mean ${withPlace(meant)}?`;
}

/** The region with this display name, ignoring case, accents and one wrong letter. */
function regionInPlaceLike(written: string, known: readonly string[]): string | undefined {
  const nearest = nearestName(
    slugOf(written),
    known.map((name) => slugOf(placeOf(name))),
  );
  return known.find((name) => slugOf(placeOf(name)) === nearest);
}

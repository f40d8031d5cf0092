// Finds the cloud regions that a name may mean: a code, a provider's display name, or a place. Lists of regions and the labels of
// latency tables both resolve their names here. A name that is only similar to one of those matches no region; suggest-place.ts offers
// it as a suggestion.
import { CLOUD_REGIONS, findCloud, PLACES } from "./region-places.ts";

/** The form of AWS's display names, such as "Asia Pacific (Seoul)", as a slug. */
const AWS_NAME =
  /^((?:us|united-states|africa|asia-pacific|canada|europe|eu|israel|mexico|middle-east|south-america)(?:-east|-west)?)-(.+)$/;
const CLOUD_PREFIX = /^\s*(aws|azure|gcp|google(?: cloud)?)[\s:/]+/i;

/** What the clouds and their users call a place, where that differs from kvorum's name. */
const PLACE_ALIASES: Readonly<Record<string, string>> = {
  // "Washington" is the state or the capital, whose regions are in Virginia.
  Virginia: "n-virginia north-virginia northern-virginia ashburn washington washington-dc washington-d-c",
  Washington: "washington-state quincy",
  "Northern California": "n-california north-california san-francisco",
  Iowa: "council-bluffs",
  Oregon: "the-dalles",
  Ohio: "columbus",
  "South Carolina": "moncks-corner",
  Montréal: "canada-central",
  Québec: "quebec-city",
  Querétaro: "mexico mexico-central",
  "São Paulo": "osasco",
  Santiago: "south-america-chile",
  Ireland: "dublin",
  Netherlands: "eemshaven amsterdam",
  Belgium: "st-ghislain brussels",
  Finland: "hamina",
  Aragón: "europe-spain eu-spain zaragoza",
  Dubai: "uae",
  Riyadh: "middle-east-saudi-arabia",
  Delhi: "new-delhi",
  Singapore: "jurong-west",
  Taiwan: "taipei changhua-county",
  Osaka: "osaka-local",
  Bangkok: "thailand",
  "Kuala Lumpur": "malaysia",
  Auckland: "new-zealand",
};

interface Index {
  /** By their codes without hyphens, which is also Azure's display name without spaces. */
  readonly regions: ReadonlyMap<string, readonly string[]>;
  /** The regions of each place that has this name. */
  readonly places: ReadonlyMap<string, readonly (readonly string[])[]>;
}

/** Built at the first name that is no code, so that other programs do not pay for it. */
let index: Index | undefined;

/**
 * The regions that the name may mean: none, one, or several if it is ambiguous.
 * @param others the regions beside it. Of the regions in one place they are preferred, then those of their clouds, then Google's.
 */
export function regionsCalled(name: string, others: readonly string[]): readonly string[] {
  const code = name.trim().toLowerCase();
  if (CLOUD_REGIONS.includes(code)) {
    return [code];
  }
  const [prefix = "", provider] = CLOUD_PREFIX.exec(code) ?? [];
  const cloud = provider?.startsWith("g") ? "google" : provider;
  const isOfCloud = (region: string): boolean => cloud === undefined || findCloud(region) === cloud;
  const rest = code.slice(prefix.length);
  const coded = regionsCoded(rest, others).filter(isOfCloud);
  return coded.length > 0 ? coded : placesCalled(rest).flatMap((place) => preferred(place.filter(isOfCloud), others));
}

/** Whether the name is that of a place, whose cloud depends on the regions beside it. */
export function isPlaceName(name: string): boolean {
  return placesCalled(name).length > 0;
}

/** Lower-case letters and digits without accents, with one hyphen for all that is between them: "São Paulo" is sao-paulo. */
export function slugOf(name: string): string {
  return name
    .normalize("NFD")
    .replace(/\p{Mark}/gu, "")
    .toLowerCase()
    .replace(/[^\p{Letter}\d]+/gu, "-")
    .replace(/^-|-$/g, "");
}

/** By a code or a display name, which belong to one cloud. */
function regionsCoded(name: string, others: readonly string[]): readonly string[] {
  // Parentheses before or after a code or Azure's name are a remark: "(US) East US 2", "us-east4 (Virginia)".
  const bare = name.replace(/^\([^()]*\)|\([^()]*\)\s*$/g, "");
  // Others are part of AWS's name: "Canada (Central)" is not Azure's "Canada Central".
  const spelled = bare.includes("(") ? [] : (indexOfNames().regions.get(slugOf(bare).replaceAll("-", "")) ?? []);
  if (spelled.length > 0) {
    // Spaces leave open whether "us east 1" is us-east-1 or us-east1.
    const isSpaced = /\w \d/.test(name);
    return narrow(spelled, [(it) => isSpaced && isInCloudOf(others, it), (it) => it === slugOf(bare)]);
  }
  const [, area, place = ""] = AWS_NAME.exec(slugOf(name)) ?? [];
  const inAws = area === undefined ? [] : [...placesCalled(place), ...placesCalled(name)].flat();
  const code = /^(.*[\s(])([a-z][a-z\d-]+)\)?$/.exec(name);
  // The AWS console shows both: "US East (Ohio) us-east-2".
  const repeated =
    code?.[2] !== undefined && CLOUD_REGIONS.includes(code[2]) ? regionsCalled(code[1] ?? "", [code[2]]) : [];
  return [...new Set([...inAws.filter((it) => findCloud(it) === "aws"), ...repeated.filter((it) => it === code?.[2])])];
}

function placesCalled(name: string): readonly (readonly string[])[] {
  return indexOfNames().places.get(slugOf(name)) ?? [];
}

function preferred(regions: readonly string[], others: readonly string[]): readonly string[] {
  return narrow(regions, [
    (it) => others.includes(it),
    (it) => isInCloudOf(others, it),
    (it) => findCloud(it) === "google",
  ]);
}

/** Applies the tests in order, and returns the regions of the first test that matches any; all regions if no test does. */
function narrow(regions: readonly string[], tests: readonly ((region: string) => boolean)[]): readonly string[] {
  return tests.map((test) => regions.filter(test)).find(({ length }) => length > 0) ?? regions;
}

function isInCloudOf(others: readonly string[], region: string): boolean {
  return others.some((other) => findCloud(other) === findCloud(region));
}

function indexOfNames(): Index {
  if (index === undefined) {
    const names = [
      ...PLACES.map((place) => ({ slug: slugOf(place.name), place })),
      ...PLACES.flatMap((place) => (PLACE_ALIASES[place.name]?.split(" ") ?? []).map((slug) => ({ slug, place }))),
    ];
    const places = [...Map.groupBy(names, ({ slug }) => slug)];
    index = {
      regions: Map.groupBy(CLOUD_REGIONS, (region) => region.replaceAll("-", "")),
      places: new Map(places.map(([slug, all]) => [slug, all.map(({ place }) => place.regions)])),
    };
  }
  return index;
}

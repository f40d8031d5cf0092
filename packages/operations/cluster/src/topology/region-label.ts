// Finds the region that a label of a latency table names: a code, a cloud's display name, or a place.
import { CLOUD_REGIONS, findCloud, placeOf } from "@kvorum/wan";

/** The form of AWS's display names, such as "Asia Pacific (Seoul)". */
const AWS_NAME =
  /^(?:aws )?(us east|us west|africa|asia pacific|canada|canada west|europe|eu|israel|mexico|middle east|south america) ?\((.+)\)$/i;

/** The names that the clouds use for a place, where they differ from kvorum's. */
const PLACE_ALIASES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    virginia: "n-virginia north-virginia northern-virginia ashburn",
    "northern-california": "n-california north-california",
    iowa: "council-bluffs",
    oregon: "the-dalles",
    ohio: "columbus",
    "south-carolina": "moncks-corner",
    montreal: "canada-central",
    queretaro: "mexico mexico-central",
    "sao-paulo": "osasco",
    ireland: "dublin",
    netherlands: "eemshaven",
    belgium: "st-ghislain",
    finland: "hamina",
    aragon: "europe-spain eu-spain",
    dubai: "uae",
    singapore: "jurong-west",
    taiwan: "taipei changhua-county",
    osaka: "osaka-local",
    bangkok: "thailand",
    "kuala-lumpur": "malaysia",
    auckland: "new-zealand",
  }).flatMap(([place, aliases]) => aliases.split(" ").map((alias) => [alias, place] as const)),
);

/**
 * Any other label becomes a custom region: "Head office" is head-office. Empty if the label has no usable letters.
 * @param known the topology's regions. Of the regions in one place, they are preferred, and then those of their cloud.
 */
export function regionOfLabel(label: string, known: readonly string[]): string {
  const name = nameOf(label);
  // Azure's display name is its code with spaces, and may have a geography in parentheses: "(US) East US 2".
  const azure = nameOf(label.replace(/\(.*?\)|^azure /gi, "")).replaceAll("-", "");
  const [, area, awsPlace] = AWS_NAME.exec(label) ?? [];
  const clouds = known.map(findCloud);
  const preferred = [
    ...known,
    ...CLOUD_REGIONS.filter((region) => clouds.includes(findCloud(region))),
    ...CLOUD_REGIONS,
  ];
  const findAt = (text: string, regions: readonly string[]): string | undefined =>
    regions.find((region) => nameOf(placeOf(region)) === (PLACE_ALIASES.get(nameOf(text)) ?? nameOf(text)));
  const aws = CLOUD_REGIONS.filter((region) => findCloud(region) === "aws");
  return (
    preferred.find((region) => region === name) ??
    [...label.toLowerCase().split(/[^a-z\d-]+/), azure].find((word) => CLOUD_REGIONS.includes(word)) ??
    (awsPlace === undefined
      ? findAt(label.replace(/,.*/, ""), preferred)
      : (findAt(awsPlace, aws) ?? findAt(`${area} ${awsPlace}`, aws))) ??
    name
  );
}

function nameOf(label: string): string {
  return label
    .normalize("NFD")
    .replace(/\p{Mark}/gu, "")
    .toLowerCase()
    .replace(/[^a-z\d]+/g, "-")
    .replace(/^[^a-z]+|-$/g, "")
    .slice(0, 63);
}

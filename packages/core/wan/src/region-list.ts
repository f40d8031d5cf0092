// Reads a list of regions as people type or paste it: with any separator, and with any name that region-name.ts knows.
import { KvorumError } from "@kvorum/base";
import { isPlaceName, regionsCalled } from "./region-name.ts";
import { findCloud, placeOf } from "./region-places.ts";
import { findAreaSuggestion, findCloudSuggestion, findIsolatedAdvice, withPlace } from "./suggest-place.ts";

export const REGION_LIST_EXAMPLE = "us-east-1,eu-central-1,ap-south-1";

/** A comma in parentheses is part of a name. */
const SEPARATOR = /(?:[,;]\s*and\s|[,;+&|]|\sand\s)(?![^()]{0,80}\))/i;
/** "AWS Middle East (Saudi Arabia) me-west-1" is the longest name. */
const NAME_WORDS_MAX = 6;

/**
 * The codes of the regions, in the order of the list.
 * @param list one text, or a name per element
 * @param known a topology's regions. They may be custom ones, and decide the cloud of a city like the list's other regions.
 * @throws KvorumError invalid_argument — a name is empty, unknown or ambiguous
 */
export function parseRegionList(list: string | readonly string[], known: readonly string[] = []): readonly string[] {
  const refuse = (problem: string): never => {
    throw new KvorumError("invalid_argument", `the list of regions ${JSON.stringify(String(list))} ${problem}`);
  };
  const names = typeof list === "string" ? namesIn(list, known) : list;
  if (names.length === 0 || names.includes("")) {
    refuse(`has an empty name; write the regions as in ${REGION_LIST_EXAMPLE}`);
  }
  const called = (name: string, others: readonly string[]): readonly string[] =>
    known.includes(name) ? [name] : regionsCalled(name, others);
  const certain = names.flatMap((name) => {
    const inEachCloud = new Set(REGION_OF_EACH_CLOUD.flatMap((region) => called(name, [region])));
    return inEachCloud.size === 1 && !isPlaceName(name) ? [...inEachCloud] : [];
  });
  const given = [...known, ...certain];
  const leavesCloudOpen = given.length === 0 && names.some((name) => isInSeveralClouds(called(name, [])));
  const others = leavesCloudOpen ? regionOfCommonCloud(names) : given;
  return names.map((name) => {
    const candidates = inFirstCloud(called(name, others));
    const [region = refuse(unknownText(name, others)), second] = candidates;
    return second === undefined
      ? region
      : refuse(`has "${name}", which is ambiguous; write one of ${candidates.map(withPlace).join(", ")}`);
  });
}

/** Whether the text is meant as a list of regions, even a wrong one, and not as a path or the name of a preset. */
export function isRegionList(text: string): boolean {
  const isPath = /[/\\]|\.(?:ya?ml|json)$/i.test(text);
  const isAboutRegions = (name: string): boolean =>
    regionsCalled(name, []).length > 0 || (findIsolatedAdvice(name) ?? findAreaSuggestion(name, [])) !== undefined;
  return !isPath && (/[,;]/.test(text) || namesIn(text, []).some(isAboutRegions));
}

/** In the order in which a cloud is chosen. A name belongs to one cloud if it resolves to the same region beside each of these. */
const REGION_OF_EACH_CLOUD = ["us-east4", "us-east-1", "eastus"];

/** Stands for the first cloud that has a region in every place, so that a list stays in one cloud if it can. Empty if none has. */
function regionOfCommonCloud(names: readonly string[]): readonly string[] {
  return REGION_OF_EACH_CLOUD.filter((region) =>
    names.every((name) => regionsCalled(name, [region]).some((it) => findCloud(it) === findCloud(region))),
  ).slice(0, 1);
}

/** Regions in different places are left as they are: the user must say which place is meant. */
function inFirstCloud(regions: readonly string[]): readonly string[] {
  const byCloud = REGION_OF_EACH_CLOUD.map((region) => regions.filter((it) => findCloud(it) === findCloud(region)));
  return isInSeveralClouds(regions) ? (byCloud.find(({ length }) => length > 0) ?? regions) : regions;
}

/** Whether these are one place's regions in more than one cloud. */
function isInSeveralClouds(regions: readonly string[]): boolean {
  return new Set(regions.map(placeOf)).size === 1 && new Set(regions.map(findCloud)).size > 1;
}

function namesIn(text: string, known: readonly string[]): readonly string[] {
  const parts = text
    .replace(/["'[\]“”]/g, "")
    .trim()
    .replace(/[,;]$/, "")
    .split(SEPARATOR);
  return parts.flatMap((part) => {
    const lines = part.trim().split(/\s*[\n\t]\s*/);
    return lines.flatMap((line) => splitAtSpaces(line, known));
  });
}

/** Takes the longest name at each word. Words that begin no name stay together, as one unknown name. */
function splitAtSpaces(text: string, known: readonly string[]): readonly string[] {
  const isName = (name: string): boolean =>
    known.includes(name) || (isBalanced(name) && regionsCalled(name, []).length > 0);
  const words = text.split(/\s+/);
  const names: string[] = [];
  let unknown: string[] = [];
  for (let at = 0; at < words.length;) {
    const next = words.slice(at, at + NAME_WORDS_MAX);
    const length = next.findLastIndex((_, last) => isName(next.slice(0, last + 1).join(" "))) + 1;
    if (length === 0) {
      unknown.push(...next.slice(0, 1));
    } else {
      names.push(...(unknown.length === 0 ? [] : [unknown.join(" ")]), next.slice(0, length).join(" "));
      unknown = [];
    }
    at += Math.max(1, length);
  }
  return unknown.length === 0 ? names : [...names, unknown.join(" ")];
}

/** A name does not begin or end inside parentheses: "Office (London)" is not London. */
function isBalanced(name: string): boolean {
  return !/^\([^()]*\)$/.test(name) && !/[()]/.test(name.replace(/\([^()]*\)/g, ""));
}

function unknownText(name: string, others: readonly string[]): string {
  const isolated = findIsolatedAdvice(name);
  if (isolated !== undefined) {
    return `has "${name}"; ${isolated}`;
  }
  const suggestion = findCloudSuggestion(name, others) ?? `use region codes, as in ${REGION_LIST_EXAMPLE}.`;
  return `has "${name}", which is no region of AWS, Google Cloud or Azure; ${suggestion} A custom region needs a topology file with its round-trip times.`;
}

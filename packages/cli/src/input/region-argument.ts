// Validates a region argument against the cluster's regions.
import { KvorumError, type Region } from "@kvorum/base";
import { placeSuggestion } from "@kvorum/wan";

/** @throws KvorumError invalid_argument — unknown region; the message suggests a match, or lists the regions */
export function mustBeRegion(name: string, known: readonly Region[]): Region {
  const region = known.find((candidate) => candidate === name);
  if (region === undefined) {
    throw new KvorumError("invalid_argument", `no region ${JSON.stringify(name)}; ${placeSuggestion(name, known)}`);
  }
  return region;
}

// Resolves a user's name for a region of a topology.
import { KvorumError } from "@kvorum/base";
import { regionsCalled, slugOf } from "./region-name.ts";
import { withPlace } from "./suggest-place.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";

/**
 * The code of a region, by any name that --topology takes. The cluster's own regions come first, then those of its clouds.
 * Returns any other text unchanged, for the caller to check.
 * @throws KvorumError invalid_argument — the name is ambiguous
 */
export function regionCodeOf(topology: Topology, name: string): string {
  const own: readonly string[] = [...datacentersOf(topology), ...clientRegionsOf(topology)];
  const exact = [name, slugOf(name)].find((it) => own.includes(it));
  const candidates =
    exact === undefined
      ? regionsCalled(
          name,
          topology.regions.map(({ region }) => region),
        )
      : [exact];
  if (candidates.length > 1) {
    throw new KvorumError(
      "invalid_argument",
      `the region ${JSON.stringify(name)} is ambiguous; write one of ${candidates.map(withPlace).join(", ")}`,
    );
  }
  return candidates[0] ?? name;
}

// Resolves the regions and places in a command's arguments.
import { KvorumError, type Region } from "@kvorum/base";
import { type ClusterRecord, datacentersAt, readClusterStatus } from "@kvorum/launchers";
import { placeSuggestion, regionCodeOf } from "@kvorum/wan";

/** @throws KvorumError invalid_argument — unknown region; the message suggests a match, or lists the regions */
export function mustBeRegion(name: string, known: readonly Region[]): Region {
  const region = known.find((candidate) => candidate === name);
  if (region === undefined) {
    throw new KvorumError("invalid_argument", `no region ${JSON.stringify(name)}; ${placeSuggestion(name, known)}`);
  }
  return region;
}

/**
 * The place of a new fault: as regionCodeOf, or the datacenter that is the `leader` now.
 * @throws KvorumError no_leader
 */
export async function resolveFaultPlace(record: ClusterRecord, name: string): Promise<string> {
  if (name !== "leader" || datacentersAt(record, name).length > 0) {
    return regionCodeOf(record.topology, name);
  }
  const { leader } = await readClusterStatus(record);
  if (leader === null) {
    throw new KvorumError("no_leader", "cannot inject the fault at the leader: no reachable voter is the leader", {
      remedy: "try again after the election, or name a datacenter",
    });
  }
  return leader;
}

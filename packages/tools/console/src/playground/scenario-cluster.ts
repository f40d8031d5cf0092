// The new cluster that a scenario specifies, as `kvorum run` would start it.
import { loadScenario } from "@kvorum/scenario";
import { createTopology } from "@kvorum/wan";
import type { Moment } from "../protocol/channel.ts";

/** Null if the scenario is invalid; the error is reported when it is run. */
export function clusterOf(scenario: string): Omit<Moment, "acts" | "atMs"> | null {
  try {
    const { topology, seed, regionLeaseMs, operationsOpenMax } = loadScenario(scenario, "scenario");
    return {
      topology: typeof topology === "string" ? topology : createTopology(topology, { source: "topology" }),
      seed,
      settings: { regionLeaseMs, operationsOpenMax },
    };
  } catch {
    return null;
  }
}

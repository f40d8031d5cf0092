// Runs a scenario's text on virtual time.

import { type Report, reportSchema } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology, type TopologyInput } from "@kvorum/wan";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runScenario } from "../run/run-scenario.ts";

export async function runText(text: string, topology: TopologyInput): Promise<Report> {
  const scenario = loadScenario(text);
  await using cluster = await createSimCluster({
    topology: createTopology(topology, { source: "test" }),
    seed: 1,
    startAtMs: scenario.startAtMs,
  });
  return reportSchema.parse(await runScenario({ scenario, cluster, command: "", version: "0.0.0" }));
}

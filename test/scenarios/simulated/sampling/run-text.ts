// Runs a scenario's text on virtual time, with its settings, and sampled if it asks for that.
import { importSampling } from "@kvorum/sampling";
import { loadScenario, type Report, reportSchema, runScenario } from "@kvorum/scenario";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology, type TopologyInput } from "@kvorum/wan";

export async function runText(text: string, input: TopologyInput): Promise<Report> {
  const scenario = loadScenario(text);
  const { regionLeaseMs, operationsOpenMax } = scenario;
  const topology = createTopology(input, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs, operationsOpenMax });
  return reportSchema.parse(await runScenario({ scenario, cluster, importSampling, command: "", version: "0.0.0" }));
}
